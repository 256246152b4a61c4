import { relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { $RefParser } from '@apidevtools/json-schema-ref-parser';
import { attempt } from '../../../support/paths.ts';
import { mapping, type Project } from './project.ts';

/**
 * Loads `file` and the local files that it refers to. Returns a function that looks up a `$ref`, or `#` for the whole.
 * Lookups are on demand, because dereferencing everything exceeds the library's depth limit in large, cyclic schemas.
 */
export async function loadReferences(project: Project, file: string): Promise<(reference: string) => unknown> {
  const pathOf = (url: string) =>
    url.startsWith('file:///') ? attempt(() => relative(project.directory, fileURLToPath(url))) : undefined;
  const skip = (url: string, expected: string): object => {
    const shown = pathOf(url)?.concat(new URL(url).hash) ?? url.replace(/\/\/.*@|\?.*/g, '…');
    project.notes.warnings.push(`${file}: cannot follow $ref ${shown}: expected ${expected}`);
    return {};
  };
  const read = ({ url }: { url: string }): string => {
    const path = pathOf(url);
    const content = (path && project.attempt(() => project.data(path))) || skip(url, 'a local YAML or JSON file');
    // An absolute reference can be looked up without knowing which file contained it.
    return JSON.stringify(content, (key, value) =>
      key === '$ref' && typeof value === 'string' ? (URL.parse(value, url)?.href ?? 'invalid:url') : value,
    );
  };
  // As a reference, because the library would percent-encode the URL of the first file twice.
  const root = { $ref: pathToFileURL(resolve(project.directory, file)).href };
  const references = await new $RefParser().resolve(root, {
    resolve: { http: false, file: { canRead: true, read } },
    parse: { json: { canParse: true } },
  });
  return (reference) => {
    const target = attempt(() => references.get(reference === '#' ? root.$ref : reference));
    // In a cycle of references, the library returns one of them.
    return target === undefined || '$ref' in mapping(target) ? skip(reference, 'a value there') : target;
  };
}
