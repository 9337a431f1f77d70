import { NotFound } from '../shell/NotFound';

export function Till() {
  return <NotFound />;
}
