import { NotFound } from '../shell/NotFound';

export function Operations() {
  return <NotFound />;
}
