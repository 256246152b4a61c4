/** Interprets one line of a log: plain text, JSON or logfmt. */

export type Severity = 'fatal' | 'error' | 'other';

/** The value stays escaped, because decoding could restore a secret that was not redacted in its escaped form. */
const jsonField = (names: string): RegExp => new RegExp(`"(?:${names})": ?(?:"((?:[^"\\\\]|\\\\.)*)"|(\\d+))`);

/** `s` is MongoDB's. */
const jsonLevel = jsonField('@?level|lvl|levelname|severity|log\\.level|s(?=":"[FEWI]")');
const jsonMessage = jsonField('msg|@?message');
const jsonError = jsonField('err|error|errmsg|error\\.message');
const logfmtLevel = /(?:^| )(?:level|lvl)="?(\w+)/;
/** The first of these words is the level, and later ones are part of the message. */
const plainLevel = /\b(TRACE|DEBUG|INFO|NOTICE|WARN(ING)?|ERROR|FATAL|PANIC|EMERG|CRIT(ICAL)?)\b/;

/** glog and klog, as in `F0104 19:37:36.437318 file.go:12] …`. */
const glogLevel = /^([IWEF])\d{4} \d\d:\d\d:\d\d\./;

const isJson = (line: string): boolean => line.startsWith('{"');

function fieldOf(line: string, field: RegExp): string | undefined {
  const [, text, number] = field.exec(line) ?? [];
  return text ?? number;
}

/** The numbers are those of pino and Bunyan. */
function severityOfLevel(level: string): Severity {
  if (/^(fatal|d?panic|emerg|alert|crit|f$|60$)/i.test(level)) return 'fatal';
  return /^(err|eror|severe|e$|50$)/i.test(level) ? 'error' : 'other';
}

export function severityOf(line: string): Severity {
  // An indented line continues the previous one.
  if (/^\s/.test(line)) return 'other';
  const declared = isJson(line) ? fieldOf(line, jsonLevel) : (glogLevel.exec(line) ?? logfmtLevel.exec(line))?.[1];
  if (declared !== undefined) return severityOfLevel(declared);
  const level = plainLevel.exec(line)?.[1];
  if (level !== undefined && /^(TRACE|DEBUG|INFO)$/.test(level) && !/^[\w.]*(Error|Exception)\b/.test(line))
    return 'other';
  if (level !== undefined && severityOfLevel(level) === 'fatal') return 'fatal';
  const namesError = /\b(fatal|panic|emerg|crit(ical)?|err(or)?|exception)\b|\w(Error|Exception)\b/i.test(line);
  return namesError && !/\b(no|0|without) errors?\b/i.test(line) ? 'error' : 'other';
}

/** Shortens a JSON line to its message and error. Without an error, the reason may be in any field, so all are kept. */
export function messageOfLine(line: string): string {
  if (!isJson(line)) return line;
  const message = fieldOf(line, jsonMessage);
  const error = fieldOf(line, jsonError);
  if (message !== undefined && error !== undefined) return `${message}: ${error}`;
  return line.replaceAll(/,"(stack|stacktrace|stack_trace)": ?"(?:[^"\\]|\\.)*"/g, '');
}
