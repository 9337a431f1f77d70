import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import { TracingTool } from '../tracing/tool';
import { TracingOptions } from '../tracing/TracingOptions';
import { DrawingTool } from './drawing';
import { focusCanvas } from './focus';
import { OPTIONS } from './options';
import { toolLabels, type ToolName } from './shortcuts';
import './options.css';

/** The Edit panel while a tool is in use. */
export function ToolOptions() {
  const editor = useEditor();
  const tool = editor.tool.value;
  if (!tool) return null;
  const Options = OPTIONS[tool.name as ToolName];

  function done(event: Event) {
    focusCanvas(event.currentTarget as Element);
    if (tool instanceof DrawingTool) tool.finish();
    tool!.cancel?.();
    editor.tool.value = undefined;
  }
  return (
    <>
      <div class="designer-group">
        <div class="designer-tool-head">
          <h2>{toolLabels()[tool.name as ToolName]}</h2>
          <Button onClick={done}>{t('Done')}</Button>
        </div>
        <Hint />
      </div>
      {tool instanceof TracingTool && <TracingOptions tool={tool} />}
      {Options && <Options key={tool.name} />}
      {tool instanceof DrawingTool && <Outcome tool={tool} />}
    </>
  );
}

function Hint() {
  return <p class="designer-tool-hint muted">{useEditor().tool.value?.hint()}</p>;
}

/** Repeats the caption of the canvas's preview, such as "12 rows × 24 seats". */
function Outcome({ tool }: { tool: DrawingTool }) {
  const { caption, detail } = tool.proposal.value ?? {};
  return caption ? <p class="designer-tool-outcome"><strong>{caption}</strong> {detail}</p> : null;
}
