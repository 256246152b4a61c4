import type { CiResults } from '../../../../harness/report/ci/results.ts';

/** Responses containing every character that is special in XML, Markdown, HTML, a terminal or GitHub Actions. */
export const hostileTexts = [
  ']]></failure></testcase><script>alert(1)</script>',
  '&amp; &lt; " \' %0A %25',
  '::error title=a::b\n::set-env name=PATH::/tmp\r\n##[add-mask]e',
  '</pre><img src=x onerror=alert(1)>![](https://example.org/a.png) [a](javascript:b)',
  '# head\n* item\n| a | b |\n```\n~~~ `code` **b** @octocat #12 :tada: www.example.org',
  '\u0000\u0007\u001b[2J\u0085\ud800\ufffe\u{1F4A5}',
] as const;

/** Results with the same text in every text field. */
export const resultsWith = (text: string): CiResults => ({
  title: text,
  startedAt: new Date('2026-11-20T09:36:30.123Z'),
  cases: [
    { group: text, name: text, verdict: 'violation', seconds: 1.5, headline: text, details: [text, text] },
    { group: text, name: 'other', verdict: 'undecided', seconds: 1234.5678, headline: text, details: [] },
    { group: text, name: 'third', verdict: 'pass', seconds: 0, headline: '', details: [] },
  ],
  problems: [{ verdict: 'violation', title: text, text, repeat: text }],
  table: [
    ['', text],
    [text, text],
  ],
});
