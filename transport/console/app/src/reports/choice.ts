import { useSearchParams } from 'wouter-preact';

/** A choice that is kept in the address, so that a report can be bookmarked and passed on. A value that is not allowed gives the first. */
export function useChoice<T extends string>(name: string, allowed: readonly T[]): [T, (value: T) => void] {
  const [text, set] = useParameter(name);
  return [allowed.find((one) => one === text) ?? allowed[0], set];
}

/** A parameter of the address. An empty one is removed. */
export function useParameter(name: string): [string, (value: string) => void] {
  const [parameters, setParameters] = useSearchParams();
  const others = (old: URLSearchParams) => [...old].filter(([key]) => key !== name);
  return [parameters.get(name) ?? '', (value) => setParameters((old) => new URLSearchParams(value ? [...others(old), [name, value]] : others(old)), { replace: true })];
}
