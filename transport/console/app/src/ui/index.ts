// The controls that all screens share. theme.css has their colours, and classes for layout.
export { ActionButton } from './ActionButton';
export { Button } from './Button';
export { Copyable } from './Copyable';
export { Confirm, Dialog } from './Dialog';
export { Badge, Card, Details, Empty, Facts, Meter, Notice, Stat } from './display';
export { AmountField, CheckField, Field, FileField, MAX_NAME_SEARCH, NumberField, SearchField, SelectField, TextField } from './fields';
export { Form } from './Form';
export { useId } from './id';
export { LinkButton } from './LinkButton';
export { Loaded, Loading } from './Loaded';
export { Page, Tabs, useTitle } from './Page';
export { Plot } from './Plot';
export { explain, InputError, Problem } from './Problem';
export { PagedTable, Table, type Column } from './Table';
export { toast, Toasts } from './Toasts';
export { askToDiscard, EditsContext, isPageUnsaved, mayDiscard, useEdited, useEdits } from './unsaved';
