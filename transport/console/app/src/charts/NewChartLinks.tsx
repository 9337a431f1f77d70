import { PencilRuler, Upload } from 'lucide-preact';
import { t } from '../text/t';
import { LinkButton } from '../ui';
import { DRAW_PATH, UPLOAD_PATH } from './lists';

/** The two ways to a new chart. */
export function NewChartLinks({ primary = true }: { primary?: boolean }) {
  return (
    <div class="row">
      <LinkButton kind={primary ? 'primary' : 'plain'} icon={PencilRuler} href={DRAW_PATH}>{t('Draw a chart')}</LinkButton>
      <LinkButton icon={Upload} href={UPLOAD_PATH}>{t('Upload a chart')}</LinkButton>
    </div>
  );
}
