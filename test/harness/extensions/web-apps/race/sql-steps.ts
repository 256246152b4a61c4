import { SqlAccess } from '../../../../../harness/extensions/web-apps/databases/sql/access.ts';
import { stepOf } from '../../../../../harness/extensions/web-apps/race/traffic/step.ts';

const table = (name: string, types: Record<string, string>, keys: string[][], references: object[] = []) => {
  const columns = Object.entries({ id: 'integer', ...types }).map(([name, type]) => ({
    name,
    type,
    isSerial: name === 'id',
    isAutomatic: name === 'total',
  }));
  return {
    name,
    word: name,
    isOpaque: false,
    hasTriggers: false,
    layout: { columns, keys: [['id'], ...keys], references },
  };
};
const relations = [
  table('users', { name: 'varchar(8)', age: 'integer', born: 'date', total: 'integer' }, [['name']]),
  table(
    'posts',
    { author: 'integer', likes: 'integer' },
    [],
    [{ parent: 'users', columns: ['author'], parentColumns: ['id'] }],
  ),
] as never;

export function stepsOf(texts: string[], syntax: 'postgres' | 'mysql' = 'postgres', isolation = '') {
  const access = new SqlAccess(syntax, { relations, functions: [], sequenceNames: [], isolation });
  return texts.map((text) => {
    const exchange = { statements: [{ text, parameters: ['1', '2'] }], connection: { protocol: syntax } };
    return stepOf(exchange as never, 'db', (statement) => access.withRows(statement));
  });
}
