/** Finds the variables of the SQL connections that a Node.js application opens. They may differ from those of its migrations. */
import { connectionVariables, definitionsOf } from './connection.ts';
import type { Variable } from './findings.ts';
import { bracketed, captures, type Project } from './project.ts';
import { sourceFiles, withImports } from './source-code.ts';

const drivers = [
  { module: /^pg$|^@neondatabase/, call: /\b(?:new (?:\w+\.)?(?:Pool|Client)|neon)(?=\()/g },
  { module: /^(postgres|pg-promise)$/, call: /\b(?:postgres|pgp)(?=\()/g },
  { module: /^(mysql2?|mariadb|slonik)\b/, call: /\bcreate(?:Pool|Connection)(?=\()/g },
  {
    module: /^knex$/,
    call: /(?:\b[kK]nex|'knex'\)|"knex"\))(?=\(\s*(?:\{\s*(?:client|connection)\b|\w*(?:[cC]onfig|[oO]ptions|[sS]ettings)))/g,
  },
  {
    module: /sequelize|typeorm/,
    call: /\b(?:new (?:Sequelize|DataSource)|(?:TypeOrm|Sequelize)Module\.forRoot\w*)(?=\()/g,
  },
  { module: /^@prisma\/adapter/, call: /\bnew Prisma(?:Pg|MariaDb)(?=\()/g },
  { module: /^drizzle-orm\//, call: /\bdrizzle(?=\(\s*(?:process|\{\s*connection))/g },
];

export function nodeConnections(project: Project): Variable[] {
  return sourceFiles(project)
    .filter((file) => /[jt]s$/.test(file))
    .flatMap((file) => {
      const code = project.code(file);
      const modules = captures(code, /\b(?:from|import|require)\s*\(?['"]([^'"]+)/g);
      const calls = drivers
        .filter(({ module }) => modules.some((name) => module.test(name)))
        .flatMap(({ call }) => [...code.matchAll(call)]);
      return calls.flatMap(({ 0: call, index }) => {
        const given = bracketed(code, index + call.length);
        if (given === '()') return /Pool|new \S*Client/.test(call) ? libpqVariables(file) : [];
        const context = withImports(project, file);
        const definitions = definitionsOf(project, captures(given, /^\(\s*(?:\w+\.)*(\w+)\s*[,)]/g), context);
        return connectionVariables(project, [{ file, code: given }, ...definitions], context);
      });
    });
}

/** `pg` reads these if it is given no settings. */
const libpqVariables = (from: string): Variable[] =>
  ['PGHOST', 'PGPORT', 'PGUSER', 'PGPASSWORD', 'PGDATABASE'].map((name) => ({ name, from }));
