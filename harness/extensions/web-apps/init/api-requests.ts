/** Turns the operations of an API description into requests. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { ApiDescription, type ApiOperation, requireDescription } from './api-description.ts';
import { loadReferences } from './api-references.ts';
import type { Request } from './findings.ts';
import { mapping, type Project } from './project.ts';
import { sampleValue } from './sample-value.ts';

const maxWrites = 8;
const maxReads = 2;

type Names = ReadonlyMap<ApiOperation, string>;

/** @throws UsageError if `given`, the file that the user named, cannot be read */
export async function apiRequests(project: Project, given: string | undefined): Promise<Record<string, Request>> {
  const from = given ?? project.find(/(^|[/.])(openapi|swagger|api-docs)([.-][\w.-]+)?\.(ya?ml|json)$/i)[0];
  if (from === undefined) return {};
  if (given !== undefined) requireDescription(project, from);
  else if (project.attempt(() => requireDescription(project, from)) === undefined) return {};
  const api = new ApiDescription(await loadReferences(project, from));
  const all = api.operations();
  const names = namesOf(chosen(all));
  const requests = [...names].map(([operation, name]) => [name, requestOf(api, operation, names)] as const);
  project.guess(`requests: ${names.size} of ${all.length} operations`, from);
  const guarded = [...names].filter(([operation]) => operation.needsAuthentication).map(([, name]) => name);
  const { warnings } = project.notes;
  if (guarded.length > 0) warnings.push(`${from} requires credentials for ${guarded.join(', ')}: add them as headers`);
  return Object.fromEntries(requests);
}

/** Writes first, and a resource before those that it contains. */
function chosen(all: readonly ApiOperation[]): ApiOperation[] {
  const rank = ({ method, path }: ApiOperation) => (method === 'POST' ? 0 : 100) + path.split('{').length;
  const usable = all.filter(({ body }) => body?.field !== 'other').sort((a, b) => rank(a) - rank(b));
  const writes = usable.filter(({ method }) => method !== 'GET').slice(0, maxWrites);
  const reads = usable.filter(({ method }) => method === 'GET');
  const related = reads.filter(({ path }) => writes.some((write) => path.startsWith(write.path)));
  return [...writes, ...(related.length > 0 ? related : reads).slice(0, maxReads)];
}

/** A name has two words or more, so that it is no keyword of JSONata and no built-in name of a template. */
function namesOf(operations: readonly ApiOperation[]): Names {
  const names = new Map<ApiOperation, string>();
  for (const operation of operations) {
    const own = wordsOf(operation.id ?? '');
    const words = own.length > 1 ? own : [own[0] ?? operation.method, ...wordsOf(resourceOf(operation) || 'root')];
    const stem = words.map((word, at) => (at === 0 ? word.toLowerCase() : word[0]!.toUpperCase() + word.slice(1)));
    let name = stem.join('');
    for (let count = 2; [...names.values()].includes(name); count++) name = stem.join('') + count;
    names.set(operation, name);
  }
  return names;
}

const wordsOf = (text: string): string[] => text.match(/[A-Z]+[a-z\d]*|[a-z][a-z\d]*/g) ?? [];

/** The last fixed segment of the path. */
const resourceOf = ({ path }: ApiOperation): string => path.split('/').findLast((one) => /^[A-Za-z]/.test(one)) ?? '';

const shapeOf = (path: string): string => path.replaceAll(/\{[^}]*\}/g, '{}').replace(/\/$/, '');

function requestOf(api: ApiDescription, operation: ApiOperation, names: Names): Request {
  const { method, parameters, body } = operation;
  const creators = [...names.keys()].filter((one) => one.method === 'POST' && one !== operation);
  const from = (creator: ApiOperation | undefined, field: string) =>
    creator && reference(api, creator, names.get(creator)!, field);
  // `showId` refers to what POST /shows has created.
  const earlier = (field: string) => {
    const noun = /^(\w+?)(?:_id|Id|ID)$/.exec(field)?.[1]?.replaceAll('_', '');
    const isCollection = new RegExp(`/${noun?.replace(/y$/, '(y|ie)')}(e?s)?/?$`, 'i');
    return from(
      creators.find(({ path }) => noun && isCollection.test(path.replaceAll(/[-_]/g, ''))),
      field,
    );
  };
  const textOf = (name: string, place: string): string => {
    const parameter = parameters.find((one) => one.name === name && one.in === place);
    const value = [sampleValue(api, parameter?.schema ?? parameter, name, earlier)].flat()[0];
    return typeof value === 'string' ? value : JSON.stringify(value ?? '');
  };
  const required = (place: string): string[] => [
    ...new Set(parameters.filter((one) => one.in === place && one.required).map(({ name }) => String(name))),
  ];
  const pieces = operation.path.split(/(\{[^{}]*\})/);
  const path = pieces.map((piece, at) => {
    if (at % 2 === 0) return encodeURI(piece.replaceAll(/\p{Cs}/gu, '')).replaceAll('%25', '%');
    const collection = shapeOf(pieces.slice(0, at).join(''));
    const name = piece.slice(1, -1);
    const creator = creators.find((one) => shapeOf(one.path) === collection);
    return from(creator, name) ?? inUrl(textOf(name, 'path'));
  });
  const query = required('query').map((name) => `${inUrl(name, false)}=${inUrl(textOf(name, 'query'))}`);
  const headers = required('header').map((name) => [name, textOf(name, 'header')]);
  return {
    method,
    path: path.join('') + (query.length > 0 ? `?${query.join('&')}` : ''),
    ...(headers.length > 0 && { headers: Object.fromEntries(headers) as Json }),
    ...(body && { [body.field]: sampleValue(api, body.schema, '', earlier) }),
  };
}

const inUrl = (text: string, mayBeTemplate = true): string =>
  mayBeTemplate && text.includes('{{') ? text : encodeURIComponent(text.replaceAll(/\p{Cs}/gu, ''));

/** The template that takes `field`, or else `id`, from the response to `creator`, possibly inside an envelope. */
function reference(api: ApiDescription, creator: ApiOperation, name: string, field: string): string | undefined {
  const propertiesOf = (schema: unknown) => mapping(api.schema(schema).properties);
  const outer = propertiesOf(creator.response);
  const paths = [
    ...Object.keys(outer).map((key) => [key]),
    ...Object.entries(outer).flatMap(([key, inner]) => Object.keys(propertiesOf(inner)).map((one) => [key, one])),
  ].filter((path) => path.every((key) => /^[A-Za-z_]\w*$/.test(key) && !/^(and|or|in|true|false|null)$/.test(key)));
  const plain = (key: string): string => key.replaceAll(/[-_]/g, '').toLowerCase();
  const found = [1, 2]
    .flatMap((length) =>
      [plain(field), 'id'].map((key) => paths.find((path) => path.length === length && plain(path.at(-1)!) === key)),
    )
    .find((path) => path !== undefined);
  if (found !== undefined) return `{{${name}.body.${found.join('.')}}}`;
  return paths.length === 0 && /(id|pk)$/i.test(field) ? `{{${name}.body.id}}` : undefined;
}
