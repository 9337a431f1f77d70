import { useAction, type Attempt } from '../api/action';
import { errorDetails, explain } from '../text/errors';
import { Button, type ButtonProps } from './Button';
import { toast } from './Toasts';

/** A button that calls the server, and reports a failure in a toast. */
export function ActionButton({ action, ...rest }: Omit<ButtonProps, 'onClick' | 'busy'> & { action: (attempt: Attempt) => Promise<unknown> }) {
  const { run, busy } = useAction();
  const reported = (attempt: Attempt) =>
    action(attempt).catch((error: unknown) => {
      toast(explain(error), 'bad', errorDetails(error));
      throw error;
    });
  return <Button {...rest} busy={busy} onClick={() => run(reported)} />;
}
