import { NotFound } from '../shell/NotFound';

export function Reports() {
  return <NotFound />;
}
