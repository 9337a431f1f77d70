// The parts of a design never change, so what is computed from one stays true for as long as the part exists.

/** Remembers a function's result for each first argument, and computes it again if another argument differs from the last time. */
export function memo<Part extends object, Rest extends unknown[], Result>(compute: (part: Part, ...rest: Rest) => Result): (part: Part, ...rest: Rest) => Result {
  const known = new WeakMap<Part, { rest: Rest; result: Result }>();
  return (part, ...rest) => {
    const last = known.get(part);
    if (last?.rest.length === rest.length && rest.every((argument, i) => argument === last.rest[i])) return last.result;
    const result = compute(part, ...rest);
    known.set(part, { rest, result });
    return result;
  };
}
