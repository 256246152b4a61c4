import type { HttpRequest, StreamRequest } from '../../contract/http.ts';
import type { Json } from '../../contract/json.ts';
import type { RequestTemplate } from '../common-fields.ts';
import { type Compiler, type Program, program } from '../compiler.ts';
import { formOf } from '../operation-forms.ts';
import { messageOutcomes, type WatchFields } from './format.ts';
import type { LocatedYaml } from './located-yaml.ts';

export interface WatchRule {
  readonly when: Program<unknown>;
  readonly outcome: (typeof messageOutcomes)[number];
  readonly value: Program<unknown>;
  readonly place: string;
}

export interface CompiledWatch {
  readonly request: Program<StreamRequest>;
  readonly answers: readonly WatchRule[];
  readonly messages: readonly WatchRule[];
  /** The location of `messages`. */
  readonly place: string;
}

type RequestCompiler = (
  field: readonly PropertyKey[],
  given: RequestTemplate,
  known: readonly string[],
) => Program<HttpRequest>;

const field = ['operations', 'feed-watch'];

/** @throws FileError */
export function compileWatch(
  yaml: LocatedYaml,
  compiler: Compiler,
  requestAt: RequestCompiler,
  watch: WatchFields,
): CompiledWatch {
  const { format, request } = watch;
  const known = formOf('feed-watch').arguments;
  const content = (['body', 'text'] as const).find((name) => request[name] !== undefined);
  if (format === 'websocket' && request.method !== 'GET')
    throw yaml.error([...field, 'request', 'method'], `a WebSocket is opened with GET, not ${request.method}`);
  if (content !== undefined && format === 'websocket')
    throw yaml.error([...field, 'request', content], "a WebSocket request has no body; put its messages in 'send'");
  if (content !== undefined && watch.send !== undefined)
    throw yaml.error([...field, 'send'], `expected either send or request.${content}, not both`);

  const rulesAt = (name: 'answers' | 'messages', variables: readonly string[]): readonly WatchRule[] =>
    (watch[name] as WatchFields['messages']).map((rule, at) => {
      const outcome = messageOutcomes.find((one) => rule[one] !== undefined)!;
      const source = (part: 'when' | typeof outcome): string =>
        compiler.source([...field, name, at, part], rule[part] === undefined || rule[part], [...known, ...variables]);
      const place = yaml.placeOf([...field, name, at, outcome]);
      return { when: program(`$boolean(${source('when')})`), outcome, value: program(source(outcome)), place };
    });
  const fill = requestAt([...field, 'request'], request, known);
  const send = watch.send && compiler.requestFields([...field, 'send'], watch.send as Json, known, []);
  return {
    async request(context) {
      const { headers = {}, ...rest } = await fill(context);
      const given = Object.entries(headers).filter(([, value]) => value !== null);
      const values = (await send?.(context)) as readonly Json[] | undefined;
      const filled = { ...rest, format, headers: Object.fromEntries(given) };
      return values === undefined ? filled : { ...filled, send: values.filter((value) => value !== null) };
    },
    answers: rulesAt('answers', ['status', 'headers', 'body']),
    messages: rulesAt('messages', format === 'sse' ? ['body', 'event', 'id'] : ['body']),
    place: yaml.placeOf([...field, 'messages']),
  };
}
