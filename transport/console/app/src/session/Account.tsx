import { caller } from './caller';

/** Who is signed in, at the end of the navigation. */
export function Account() {
  return <span>{caller.value?.name}</span>;
}
