import { useAction, type Attempt } from '../api/action';
import { Button, type ButtonProps } from './Button';
import { explain } from './Problem';
import { toast } from './Toasts';

/** A button that calls the server, and reports a failure in a toast. */
export function ActionButton({ action, ...rest }: Omit<ButtonProps, 'onClick' | 'busy'> & { action: (attempt: Attempt) => Promise<unknown> }) {
  const { run, busy } = useAction();
  const reported = (attempt: Attempt) =>
    action(attempt).catch((error: unknown) => {
      toast(explain(error), 'bad');
      throw error;
    });
  return <Button {...rest} busy={busy} onClick={() => run(reported)} />;
}
