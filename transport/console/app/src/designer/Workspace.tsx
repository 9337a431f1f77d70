import { Redo2, Undo2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { t } from '../text/t';
import { Button } from '../ui/Button';
import { Canvas } from './canvas/Canvas';
import { EditorContext, useEditor, type Editor } from './editor';
import { ProblemMarks } from './problems/ProblemMarks';
import { Sidebar } from './Sidebar';
import { Toolbar } from './tools/Toolbar';
import './workspace.css';

interface Props {
  editor: Editor;
  /** The beginning and the end of the top bar. */
  heading?: ComponentChildren;
  actions?: ComponentChildren;
}

/** The canvas with its tools and panels. It knows nothing of the server. */
export function Workspace({ editor, heading, actions }: Props) {
  return (
    <EditorContext.Provider value={editor}>
      <div class="designer" tabIndex={-1}>
        <div class="designer-bar">
          {heading}
          <History />
          {actions}
        </div>
        <Toolbar />
        <Canvas />
        <Sidebar />
        <ProblemMarks />
      </div>
    </EditorContext.Provider>
  );
}

function History() {
  const editor = useEditor();
  const [undo, redo] = [editor.undoLabel.value, editor.redoLabel.value];
  return (
    <div class="designer-history">
      <Button kind="quiet" icon={Undo2} aria-label={t('Undo')} title={undo && t('Undo: {what}', { what: undo })} busy={!undo} onClick={() => editor.undo()} />
      <Button kind="quiet" icon={Redo2} aria-label={t('Redo')} title={redo && t('Redo: {what}', { what: redo })} busy={!redo} onClick={() => editor.redo()} />
    </div>
  );
}
