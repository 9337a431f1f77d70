import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Editor } from '../../src/designer/editor.ts';
import { KEPT } from '../../src/designer/history.ts';
import { emptyDesign } from '../../src/designer/model/design.ts';

const rename = (name) => (design) => ({ ...design, name });

/** Undoes all, and returns the names that the design has had, the latest first. @param {Editor} editor */
function undoAll(editor) {
  const names = [];
  while (editor.undoLabel.value) {
    editor.undo();
    names.push(editor.design.value.name);
  }
  return names;
}

test('undo and redo return to the design, the selection and the floor of an edit', () => {
  const first = { ...emptyDesign('first'), floors: ['Stalls', 'Balcony'] };
  const editor = new Editor(first);
  editor.select(['old']);
  editor.edit('Add', (design) => ({ design: { ...design, name: 'second' }, selection: new Set(['new']) }));
  editor.select([]);
  editor.floor.value = 'Balcony';
  const state = () => [editor.design.value.name, [...editor.selection.value], editor.floor.value, editor.undoLabel.value, editor.redoLabel.value];

  editor.undo();
  assert.equal(editor.design.value, first);
  assert.deepEqual(state(), ['first', ['old'], 'Stalls', undefined, 'Add']);
  editor.redo();
  assert.deepEqual(state(), ['second', ['new'], 'Stalls', 'Add', undefined]);
});

test('an edit drops the preview and what could be redone, unless it changes nothing', () => {
  const editor = new Editor(emptyDesign('a'));
  editor.edit('Rename', rename('b'));
  editor.undo();
  editor.edit('Nothing', (design) => design);
  assert.deepEqual([editor.undoLabel.value, editor.redoLabel.value], [undefined, 'Rename']);
  editor.preview.value = emptyDesign('preview');
  editor.edit('Rename', rename('c'));
  assert.deepEqual([editor.shown.value.name, editor.redoLabel.value], ['c', undefined]);
});

test('a series is one step, until another edit, a selection or an undo comes between', () => {
  const editor = new Editor(emptyDesign('0'));
  const type = (...names) => names.forEach((name) => editor.edit('Rename', rename(name), 'field'));
  type('1', '2');
  editor.edit('Other', rename('3'));
  type('4', '5');
  editor.select([]);
  type('6', '7');
  editor.undo();
  editor.redo();
  type('8', '9');
  assert.deepEqual(undoAll(editor), ['7', '5', '3', '2', '0']);
});

test('a series that is back where it began leaves no step, and does not join the one before', () => {
  const editor = new Editor(emptyDesign('0'));
  editor.edit('Other', rename('1'));
  const before = editor.design.value;
  editor.edit('Rename', rename('2'), 'field');
  editor.edit('Rename', () => before, 'field');
  assert.equal(editor.undoLabel.value, 'Other');
  editor.edit('Rename', rename('3'), 'field');
  assert.deepEqual(undoAll(editor), ['1', '0']);
});

test('a renamed floor stays on the canvas', () => {
  const editor = new Editor({ ...emptyDesign(), floors: ['Stalls', 'Balcony'] });
  editor.floor.value = 'Balcony';
  editor.edit('Rename', (design) => ({ ...design, floors: ['Stalls', 'Circle'] }));
  assert.equal(editor.floor.value, 'Circle');
  editor.undo();
  assert.equal(editor.floor.value, 'Balcony');
});

test('the history forgets its oldest steps only when they keep too many seats', () => {
  /** Returns how many of 50 edits can be undone, each of which changes a section of this size. */
  function undoable(seats) {
    const section = { key: '#s', name: 'All', floor: '', rows: [{ key: '#r', name: 'A', seats: new Array(seats) }] };
    const editor = new Editor({ ...emptyDesign(), sections: [section] });
    for (let k = 0; k < 50; k++) editor.edit('Change', (design) => ({ ...design, sections: [{ ...section }] }));
    return undoAll(editor).length;
  }
  assert.deepEqual([600, 39_616, KEPT.seats].map(undoable), [50, 25, KEPT.steps]);
});
