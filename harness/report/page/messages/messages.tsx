import { useEffect, useState } from 'preact/hooks';
import { count, counted, seconds } from '../../../support/format.ts';
import { type Messages, unpackMessages } from '../../data/messages.ts';
import type { Report } from '../../data/report.ts';
import { afterFirstScreen } from '../all-operations.ts';
import { readEmbeddedData } from '../embedded.ts';
import { Explorer } from './explorer.tsx';
import './messages.css';

/** The message diagram, if the page embeds messages. */
export function MessageSection({ report }: { readonly report: Report }) {
  const [messages, setMessages] = useState<Messages>();
  const [problem, setProblem] = useState('');
  useEffect(() => {
    afterFirstScreen()
      .then(async () => {
        if (document.getElementById('journal') !== null) setMessages(unpackMessages(await readEmbeddedData('journal')));
      })
      .catch((error: unknown) => setProblem(String(error)));
  }, []);
  if (problem !== '') return <p class="problems">The messages cannot be shown: {problem}</p>;
  if (messages === undefined) return null;
  return (
    <section id="messages" class="messages" aria-labelledby="messages-title">
      <h2 id="messages-title">Messages</h2>
      <Omissions messages={messages} />
      <Explorer report={report} messages={messages} />
    </section>
  );
}

function Omissions({ messages: { list, total, gaps, isJournalCut } }: { readonly messages: Messages }) {
  if (list.length >= total && !isJournalCut) return null;
  const intervals = gaps.map(({ fromNs, toNs }) => `from ${seconds(fromNs)} to ${seconds(toNs)}`);
  return (
    <p class="hint">
      This page has {count(list.length)} of the {counted(total, 'message')} in messages.jsonl.
      {gaps.length > 0 && ` Messages were left out ${intervals.join(', ')}.`}
      {isJournalCut && ' That file is itself incomplete: it reached its size limit, or the run was interrupted.'}
    </p>
  );
}
