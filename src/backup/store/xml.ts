/** Reads the few elements that we need from the answers of S3 and STS. They are flat, and never have attributes where we look. */

/** The contents of all elements of that name, outermost first come. */
export const elements = (xml: string, name: string): readonly string[] =>
  Array.from(xml.matchAll(new RegExp(`<${name}>(.*?)</${name}>`, 'gs')), ([, content = '']) => content);

/** The text of the first element of that name. Undefined: there is none, or it is empty. */
export function textOf(xml: string, name: string): string | undefined {
  const text = elements(xml, name)[0];
  return text ? text.replace(/&(?:#(\d+)|#x([\da-f]+)|(\w+));/gi, unescaped) : undefined;
}

const NAMED: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const unescaped = (whole: string, decimal?: string, hex?: string, name = ''): string =>
  decimal || hex
    ? String.fromCodePoint(decimal ? Number(decimal) : Number.parseInt(hex ?? '', 16))
    : (NAMED[name] ?? whole);
