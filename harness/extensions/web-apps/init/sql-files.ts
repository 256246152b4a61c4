import type { Table } from './findings.ts';
import { bracketed, captures, type Project } from './project.ts';

const createTable = /create table\s+(?:if not exists\s+)?(?:["`]?public["`]?\.)?["`]?(\w+)["`]?\s*(?=\()/gi;
const column =
  /(?:^\(|,)\s*(?!(?:constraint|primary|unique|foreign|check|key|index)\b)["`]?([a-z_]\w*)["`]?\s+[a-z"]/gi;

/** The tables that the project's migrations and schema files create. */
export const sqlTables = (project: Project): Table[] =>
  project.find(/(migrat|schema|structure|init).*\.sql$/).flatMap((from) => {
    const code = project.code(from);
    return Array.from(code.matchAll(createTable), ({ 0: head, 1: name, index }) => {
      // SQL ignores the case of a name without quotes.
      const folded = (word: string) => (new RegExp(`["\`]${word}["\`]`).test(code) ? word : word.toLowerCase());
      return { name: folded(name!), columns: captures(bracketed(code, index + head.length), column).map(folded), from };
    });
  });
