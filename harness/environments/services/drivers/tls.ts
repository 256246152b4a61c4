/** The TLS options that the query of a connection URL asks for, in the spellings of libpq, MySQL and Prisma. */
export function tlsOf(search: string | undefined): { readonly rejectUnauthorized: boolean } | undefined {
  const query = new URLSearchParams(search);
  const mode = ['sslmode', 'ssl-mode', 'sslaccept', 'ssl'].map((name) => query.get(name)).find(Boolean);
  if (!mode || /^(disable|allow|prefer|false|0)/i.test(mode)) return undefined;
  return { rejectUnauthorized: !/^(require|no-verify|accept_invalid)/i.test(mode) };
}
