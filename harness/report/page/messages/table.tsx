import { useState } from 'preact/hooks';
import { count } from '../../../support/format.ts';
import type { Arrow } from '../../data/sequence.ts';
import { CopyButton } from '../copy-button.tsx';
import { Scroll } from '../scroll.tsx';
import { preciseSeconds } from './details.tsx';

const maxRows = 200;
const headings = ['sent', 'ended', 'from', 'to', 'type', 'fate', 'text'];

const cellsOf = ({ message: { sentNs, endNs, src, dest, type, fate, text } }: Arrow): string[] => [
  preciseSeconds(sentNs),
  preciseSeconds(endNs),
  ...[src, dest, type, fate, text].map((cell) => cell.replaceAll(/[\t\r\n]/g, ' ')),
];

/** The visible messages as text. The rows are rendered only while it is open, which keeps panning smooth. */
export function Table({
  arrows,
  reveal,
}: {
  readonly arrows: readonly Arrow[];
  readonly reveal: (at: number) => void;
}) {
  const [isOpen, setOpen] = useState(false);
  const asText = (): string => [headings, ...arrows.map(cellsOf)].map((cells) => cells.join('\t')).join('\n');
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Visible messages as a table</summary>
      <p>
        <CopyButton text={asText}>Copy the visible messages</CopyButton>
        {arrows.length > maxRows && ` The table lists the first ${maxRows} of ${count(arrows.length)}.`}
      </p>
      <Scroll label="Visible messages">
        <table>
          <thead>
            <tr>
              {headings.map((heading) => (
                <th key={heading}>{heading}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {arrows.slice(0, isOpen ? maxRows : 0).map((arrow) => (
              <tr key={arrow.at}>
                {cellsOf(arrow).map((cell, column) => (
                  <td key={column}>
                    {headings[column] === 'type' ? (
                      <button type="button" onClick={() => reveal(arrow.at)}>
                        {cell || 'no type'}
                      </button>
                    ) : (
                      cell
                    )}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
    </details>
  );
}
