import { Fragment, type ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { t } from '../text/t';
import { Loading, Problem } from '../ui';
import { arrive } from './arrival';
import { caller } from './caller';
import { Entrance, SignIn } from './SignIn';
import { failure, options, prompt, refresh } from './state';
import './session.css';

/** Renders its children once somebody is signed in. The address stays meanwhile, so the person comes back to the same screen. */
export function Gate({ children }: { children: ComponentChildren }) {
  useEffect(arrive, []);
  if (prompt.value && options.value) return <SignIn options={options.value} {...prompt.value} />;
  if (caller.value) return <Fragment key={caller.value.session_id}>{children}</Fragment>; // nothing of one person stays for the next
  return <Entrance title={t('Console')}>{failure.value ? <Problem error={failure.value} onRetry={refresh} /> : <Loading />}</Entrance>;
}
