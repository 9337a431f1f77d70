import type { Api } from '../api/types';
import { t } from '../text/t';
import { SelectField } from '../ui';

const charsets = (): [string, string][] => [
  ['', t('Choose…')],
  ['windows-1252', t('Western European (Windows-1252)')], ['macintosh', t('Western European (Mac OS Roman)')], ['iso-8859-15', t('Western European (ISO 8859-15)')],
  ['windows-1250', t('Central European (Windows-1250)')], ['iso-8859-2', t('Central European (ISO 8859-2)')], ['windows-1257', t('Baltic (Windows-1257)')],
  ['windows-1251', t('Cyrillic (Windows-1251)')], ['windows-1253', t('Greek (Windows-1253)')], ['windows-1254', t('Turkish (Windows-1254)')],
  ['windows-1255', t('Hebrew (Windows-1255)')], ['windows-1256', t('Arabic (Windows-1256)')], ['windows-1258', t('Vietnamese (Windows-1258)')], ['windows-874', t('Thai (Windows-874)')],
  ['shift_jis', t('Japanese (Shift JIS)')], ['gb18030', t('Simplified Chinese (GB 18030)')], ['big5', t('Traditional Chinese (Big5)')], ['euc-kr', t('Korean (EUC-KR)')],
  ['utf-16le', t('Unicode (UTF-16LE)')], ['utf-16be', t('Unicode (UTF-16BE)')],
];

/** The headers of an upload. The server takes the format from the file's content, whatever the type says. */
export const fileHeaders = (charset: string) => ({ 'Content-Type': charset ? `text/csv; charset=${charset}` : 'application/octet-stream' });

/** Whether to offer the field: once the server has asked for a charset, and then for as long as one is chosen. */
export const needsCharset = (charset: string, questions: Api['Problem']['questions'] = []) => charset !== '' || questions.some(({ option }) => option === 'charset');

export function CharsetField({ value, onChange }: { value: string; onChange: (charset: string) => void }) {
  const hint = value ? t('Check the names below. If letters look wrong, choose another charset.') : t('This file is not in UTF-8. Choose the language of the computer that saved it.');
  return <SelectField label={t('Charset')} options={charsets()} {...{ hint, value, onChange }} />;
}
