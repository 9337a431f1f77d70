import { NotFound } from '../shell/NotFound';

export function Door() {
  return <NotFound />;
}
