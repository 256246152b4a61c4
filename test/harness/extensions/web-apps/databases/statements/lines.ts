import type { Exchange } from '../../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';

export const link = { from: 'app1', to: 'db1' };

export function lineOf({ statements, reply, connection }: Exchange): string {
  const texts = statements.map(({ text, parameters }) =>
    [text, ...parameters.map((one) => JSON.stringify(one))].join(' '),
  );
  return `${texts.join(' + ')} → ${reply?.summary}${connection.isInTransaction ? ' (open)' : ''}`;
}
