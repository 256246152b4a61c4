import { shellCommand } from '../../../support/format.ts';
import { issueMarkdown } from '../../issue/issue.ts';
import { CopyButton } from '../copy-button.tsx';
import { download, pngOf, svgOf } from './save.tsx';
import { subjectLine, subjectOf } from './subject.ts';
import type { ViolationProps } from './violation.tsx';

/** Buttons to copy or export the failure. */
export function Buttons({ report, diagnosis }: ViolationProps) {
  const { headline, sentence } = diagnosis;
  const name = subjectLine(report).replaceAll(/[^A-Za-z0-9]+/g, '-');
  const svg = (): string => svgOf(subjectOf(report, diagnosis), { headline, sentence, subject: subjectLine(report) });
  const command = report.run?.command ?? [];
  return (
    <div class="buttons">
      <CopyButton text={() => issueMarkdown(report, diagnosis)}>Copy for an issue</CopyButton>
      <button type="button" onClick={() => download(`${name}.svg`, new Blob([svg()], { type: 'image/svg+xml' }))}>
        Save SVG
      </button>
      <button type="button" onClick={async () => download(`${name}.png`, await pngOf(svg()))}>
        Save PNG
      </button>
      {command.length > 0 && <CopyButton text={() => shellCommand(command)}>Copy command</CopyButton>}
    </div>
  );
}
