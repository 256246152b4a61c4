/** Checks the connections that a Node.js application opens. They may differ from those of its migrations. */
import { connectionVariables, definitionsOf, excerpt } from './connection.ts';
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
  { module: /^(io)?(redis|valkey)$/, call: /\b(?:new (?:IO)?(?:Redis|Valkey)|createClient)(?=\()/g, isRedis: true },
];

const embedded = /^((node|bun):sqlite|(better-)?sqlite3?|@libsql\/client|@electric-sql\/pglite|lowdb|nedb|level)$/;

/** `checked` is the configuration file of the migration tool. */
export function nodeConnections(project: Project, checked: string | undefined): Variable[] {
  return sourceFiles(project)
    .filter((file) => /[jt]s$/.test(file))
    .flatMap((file) => {
      const code = project.code(file);
      const modules = captures(code, /\b(?:from|import|require)\s*\(?['"]([^'"]+)/g);
      for (const name of modules.filter((one) => embedded.test(one)))
        project.notes.hazards.push(`${file} uses ${name}; make sure that it opens a file in {{directory}}`);
      const calls = drivers
        .filter(({ module }) => modules.some((name) => module.test(name)))
        .flatMap(({ call, isRedis }) => Array.from(code.matchAll(call), (match) => ({ match, isRedis })));
      return calls.flatMap(({ match, isRedis }) => {
        const start = match.index + match[0].length;
        const given = bracketed(code, start);
        const context = withImports(project, file);
        if (!isRedis && checked !== undefined && context.includes(checked) && /^\([^{]+\)$/.test(given)) return [];
        const call = excerpt(file, code, start, given);
        const configurations = [
          call,
          ...definitionsOf(project, captures(given, /^\(\s*(?:\w+\.)*(\w+)\s*[,)]/g), context),
        ];
        const implied = given === '()' && /Pool|new \S*Client/.test(match[0]) ? libpqVariables(file) : [];
        return connectionVariables(project, configurations, context, implied, isRedis ? 'redis' : 'sql');
      });
    });
}

/** `pg` reads these if it is given no settings. */
const libpqVariables = (from: string): Variable[] =>
  ['PGHOST', 'PGPORT', 'PGUSER', 'PGPASSWORD', 'PGDATABASE'].map((name) => ({ name, from }));
