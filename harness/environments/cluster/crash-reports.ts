/** Recognizes what language runtimes print when they abort a program: a message, and below it a stack dump. */

const dumpLines = [
  // Go: a function with its location on the next line, the heading of a stack, and the registers after a signal.
  /^\S.*\n\t\S+:\d+( \+0x\w+)?( fp=.*)?$/,
  /^(goroutine \d+ .*\[.*\]|runtime stack):$/,
  /^[a-z]\w{1,5} +0x[\da-f]+$/,
  // The JVM
  /^\t+(at |\.\.\. \d+ ).*$/,
  // Rust, Node's native stacks and the sanitizers
  /^ *\d+: +(0x[\da-f]+ |\S*::).*(\n {8,}at .*)?$/,
  /^ +#\d+ 0x[\da-f]+ .*$/,
  // The backtrace of glibc
  /^.*\) ?\[0x[\da-f]+\]$/,
];
const dumpLine = new RegExp(`(?:${dumpLines.map(({ source }) => source).join('|')})\n?`, 'gm');

/** Keeps the stacks of JavaScript and Python, which locate the message. */
export const withoutStackDumps = (log: string): string => log.replaceAll(dumpLine, '');

interface CrashReport {
  readonly heading: RegExp;
  /** Matches the next line if the message continues there. */
  readonly continuation?: RegExp;
  /** The number of lines that may follow, apart from the stacks. After more, the program has survived. */
  readonly maxLinesAfter?: number;
}

const crashReports: readonly CrashReport[] = [
  // Go
  { heading: /^(panic|fatal error): |^SIG[A-Z]+: [a-z]/, continuation: /^\[signal |^\tpanic: / },
  // Rust, before and since 1.73
  { heading: /^thread '.*' panicked at '|^thread '.*' (\(\d+\) )?has overflowed its stack/ },
  { heading: /^thread '.*' (\(\d+\) )?panicked at .*:$/, continuation: /./ },
  // The JVM
  { heading: /^Exception in thread "/ },
  { heading: /^# {2}(SIG[A-Z]+ \(0x|Internal Error )|^# There is insufficient memory /, maxLinesAfter: 25 },
  // Node and Python, if the interpreter itself fails
  { heading: /^FATAL ERROR: |^Fatal Python error: /, maxLinesAfter: 50 },
  // C and C++
  { heading: /\bAssertion [`'].*' failed|\bAssertion failed: |\bFAILED \w*assert\(|\] Check failed: / },
  { heading: /^terminate called /, continuation: /^ {2}what\(\): / },
  { heading: /^==\d+==ERROR: \w+Sanitizer\b/, maxLinesAfter: 80 },
];

const defaultMaxLinesAfter = 10;
const maxSearchedLines = 100;

/**
 * The lines with the message of the report that ends a log. One failure can cause several reports, as when a C assertion
 * aborts a Go program, so this is the first of them. `lines` must have no stack dumps.
 */
export function crashReportIn(lines: readonly string[]): string[] | undefined {
  for (let at = Math.max(0, lines.length - maxSearchedLines); at < lines.length; at++) {
    const [line = '', next = ''] = lines.slice(at, at + 2);
    const report = crashReports.find(({ heading }) => heading.test(line));
    if (report === undefined || lines.length - at - 1 > (report.maxLinesAfter ?? defaultMaxLinesAfter)) continue;
    return report.continuation?.test(next) ? [line, next] : [line];
  }
  return undefined;
}
