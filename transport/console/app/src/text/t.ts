// Translation. The English text is the key, and build.js collects it from the sources, so it must be a literal in single quotes.
// Call these functions while rendering, never while a module loads: the language is not known by then.

type Forms = Partial<Record<Intl.LDMLPluralRule, string>>;
type Values = Record<string, string | number>;

let catalogue = new Map<string, string | Forms>();
let rules = new Intl.PluralRules('en');

/** Loads the first of the browser's languages that the console has. If that fails, the texts stay English. */
export async function loadLanguage(available: string[] = LANGUAGES): Promise<void> {
  const language = navigator.languages.map((tag) => tag.split('-')[0]).find((code) => code === 'en' || available.includes(code));
  if (!language || language === 'en') return;
  const texts = await fetch(`/console/texts/${language}.json`).then((response) => response.json()).catch(() => undefined);
  if (!texts) return;
  catalogue = new Map(Object.entries(texts));
  rules = new Intl.PluralRules(language);
  document.documentElement.lang = language;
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
