import { NotFound } from '../shell/NotFound';

export function Orders() {
  return <NotFound />;
}
