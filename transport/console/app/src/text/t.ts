// Translation. The English text is the key, and build.js collects it from the sources, so it must be a literal in single quotes.
// Call these functions while rendering, never while a module loads: the language is not known by then.
import { BASE } from '../api/base';

type Forms = Partial<Record<Intl.LDMLPluralRule, string>>;
type Values = Record<string, string | number>;

let catalogue = new Map<string, string | Forms>();
let rules = new Intl.PluralRules('en');

/** Translates into the first wanted language that has a file in `folder`, and returns it. If that fails, the texts are English. */
export async function chooseLanguage(wanted: readonly string[], folder: string, available: string[] = LANGUAGES): Promise<string> {
  const first = wanted.map((tag) => tag.split('-')[0].toLowerCase()).find((code) => code === 'en' || available.includes(code)) ?? 'en';
  const texts = first === 'en' ? undefined : await fetch(`${folder}${first}.json`).then((response) => response.json()).catch(() => undefined);
  const language = texts ? first : 'en';
  catalogue = new Map(Object.entries(texts ?? {}));
  rules = new Intl.PluralRules(language);
  return language;
}

/** Gives the console the first of the browser's languages that it has. */
export async function loadLanguage(available: string[] = LANGUAGES): Promise<void> {
  document.documentElement.lang = await chooseLanguage(navigator.languages, `${BASE}/console/texts/`, available);
}

/** Translates a text, and fills in its values: `t('Hello, {name}', { name })`. */
export function t(english: string, values: Values = {}): string {
  const text = catalogue.get(english);
  return fill(typeof text === 'string' ? text : english, values);
}

/** Translates a text that depends on a number: `plural('{n} ticket', '{n} tickets', count)`. */
export function plural(one: string, other: string, n: number, values: Values = {}): string {
  const forms = catalogue.get(other);
  const text = typeof forms === 'object' ? (forms[rules.select(n)] ?? forms.other) : undefined;
  return fill(text ?? (n === 1 ? one : other), { n, ...values });
}

function fill(text: string, values: Values): string {
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const value = values[name] ?? whole;
    return typeof value === 'number' ? value.toLocaleString() : value;
  });
}
