/** Preact for Node, which cannot load JSX. Its own types would declare the browser's globals in the whole harness. */
export type Content = { readonly props: object } | string | false | undefined | readonly Content[];
export function h(tag: string, attributes: Readonly<Record<string, unknown>> | null, ...children: Content[]): Content;
export function renderToString(content: Content): string;
