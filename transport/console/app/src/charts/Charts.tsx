import { NotFound } from '../shell/NotFound';

export function Charts() {
  return <NotFound />;
}
