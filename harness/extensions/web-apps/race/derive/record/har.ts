/** Reads an HTTP Archive, as browsers and Playwright export it. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { parseRecord } from '../../../../../store/run-record.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { counted } from '../../../../../support/format.ts';
import { isWithin } from '../../../../../support/paths.ts';
import { readTextFile } from '../../../../../support/text-file.ts';
import { isSafeMethod, maxRecordedBodyBytes, type RawMessage, Recording } from './recording.ts';

const pairs = z.array(z.object({ name: z.string(), value: z.string().default('') })).default([]);
const content = z.object({
  mimeType: z.string().nullish(),
  text: z.string().nullish(),
  encoding: z.string().nullish(),
  params: pairs,
  /** Playwright's name of a file with the content. */
  _file: z.string().nullish(),
});

const entry = z.object({
  startedDateTime: z.string().optional(),
  request: z.object({ method: z.string(), url: z.string(), headers: pairs, postData: content.nullish() }),
  response: z.object({ status: z.number(), headers: pairs, content: content.nullish() }),
});

const archive = z.object({ log: z.object({ entries: z.array(entry) }) });

type Entry = z.infer<typeof entry>;
type Content = Entry['response']['content'];

/** Only paths are kept, so no request ever goes to a host of the file. @throws UsageError */
export function readHar(path: string, givenOrigin: string | undefined): Recording {
  if (/\.zip$/i.test(path))
    throw new UsageError(`${path} is a zip archive; extract it into a directory, and pass the .har file in there`);
  const read = parseRecord(archive, readTextFile(path, 'HAR file'));
  // The error of JSON.parse quotes the text, which may be a credential.
  if (!read.ok) throw new UsageError(`${path} is not a HAR file: ${read.problem.replace(/, (\.\.\.)?".*/s, '')}`);
  const entries = read.record.log.entries
    .filter(({ request: { url } }) => /^(http|ws)s?:/.test(url) && URL.canParse(url))
    .sort((a, b) => Date.parse(a.startedDateTime!) - Date.parse(b.startedDateTime!) || 0);
  const origin = chooseOrigin(entries, path, givenOrigin);
  const own = entries.filter((one) => originOf(one) === origin);
  const recording = new Recording();
  const unread: string[] = [];
  function bodyOf(content: Content): Buffer | undefined {
    if (content?.text || !content?._file) return embeddedBody(content);
    try {
      return attachedBody(dirname(path), content._file);
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      unread.push(`${content._file}: ${code === 'ENOENT' ? 'it does not exist' : message}`);
      return undefined;
    }
  }
  for (const { request, response } of own) {
    const { pathname, search } = new URL(request.url);
    // Exports often omit cookies, and those from before the recording belong to another database.
    const headers = omit(headersOf(request.headers, request.postData), 'cookie');
    const body = bodyOf(request.postData);
    const isMissing = body?.length === 0 && Number(headers['content-length']) > 0;
    // An archive holds the decompressed content, but the original headers.
    const received = {
      status: response.status,
      headers: omit(headersOf(response.headers, response.content), 'content-encoding'),
      body: bodyOf(response.content),
    };
    const sent = {
      method: request.method.toUpperCase(),
      path: pathname + search,
      headers,
      body: isMissing ? undefined : body,
    };
    recording.add(origin, sent, response.status > 0 ? received : undefined, 'browser');
  }
  if (own.length < entries.length)
    recording.notes.push(`left out ${counted(entries.length - own.length, 'request')} to origins other than ${origin}`);
  if (unread.length > 0)
    recording.notes.push(`could not read ${counted(unread.length, 'attachment')} of the HAR file, first ${unread[0]}`);
  if (!own.some(hasCredentials))
    recording.notes.push(
      'the HAR file has no cookies and no Authorization header, so the replay has only the cookies that it receives; if requests are refused, export it with sensitive data',
    );
  if (own.every(({ response }) => !response.content?.text && !response.content?._file))
    recording.notes.push('the HAR file has no response bodies, so no id could be carried; export it with content');
  return recording;
}

const hasCredentials = ({ request, response }: Entry): boolean =>
  [...request.headers, ...response.headers].some(({ name }) => /^((set-)?cookie|authorization)$/i.test(name));

const originOf = ({ request }: Entry): string => new URL(request.url.replace(/^ws/, 'http')).origin;

function chooseOrigin(entries: readonly Entry[], path: string, given: string | undefined): string {
  const writes = entries.filter(({ request }) => !isSafeMethod(request.method));
  const origins = [...new Set((given === undefined && writes.length > 0 ? writes : entries).map(originOf))];
  if (origins.length === 0) throw new UsageError(`${path} has no HTTP requests`);
  const chosen = origins.filter((origin) => given === undefined || origin === given.replace(/\/$/, ''));
  if (chosen.length === 1) return chosen[0]!;
  throw new UsageError(`--origin: expected the application's origin in ${path}, one of ${origins.join(', ')}`);
}

function headersOf(given: z.infer<typeof pairs>, content: Content): RawMessage['headers'] {
  const byName = Map.groupBy(given, ({ name }) => name.toLowerCase());
  const headers = Array.from(byName, ([name, all]) => [
    name,
    name === 'set-cookie' ? all.flatMap(({ value }) => value.split('\n')) : all.map(({ value }) => value).join(', '),
  ]);
  return { ...(content?.mimeType && { 'content-type': content.mimeType }), ...Object.fromEntries(headers) };
}

const omit = (headers: RawMessage['headers'], omitted: string): RawMessage['headers'] =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => name !== omitted));

/** A HAR file may come from someone else, so neither its paths nor links may lead out of its directory. */
function attachedBody(directory: string, name: string): Buffer {
  const path = realpathSync(resolve(directory, name.replaceAll('\\', '/')));
  const stats = statSync(path);
  if (!isWithin(path, realpathSync(directory)) || !stats.isFile())
    throw new Error("expected a file inside the HAR file's directory");
  // Beyond the limit, the recording uses only the length.
  return stats.size > maxRecordedBodyBytes ? Buffer.alloc(maxRecordedBodyBytes + 1) : readFileSync(path);
}

function embeddedBody(content: Content): Buffer {
  if (content?.text) return Buffer.from(content.text, content.encoding === 'base64' ? 'base64' : 'utf8');
  const fields = content?.mimeType?.includes('urlencoded') ? content.params : [];
  return Buffer.from(new URLSearchParams(fields.map(({ name, value }): [string, string] => [name, value])).toString());
}
