import type { StoryLine } from '../../../store/diagnosis.ts';
import { seconds } from '../../../support/format.ts';
import { linkTo, linkToTime } from '../timeline/link.ts';

/** The time shown on each side of a fault event. */
const aroundNs = 250e6;

interface StoryProps {
  readonly lines: readonly StoryLine[];
  /** Names such as `T1` that operations have elsewhere on the page. */
  readonly names: ReadonlyMap<number, string>;
}

/** The story in time order. Each line links to its position on the timeline. */
export function Story({ lines, names }: StoryProps) {
  return (
    <ol class="story">
      {lines.map(({ atNs, text, operation, role, details = [] }, at) => (
        <li key={at} class={role}>
          <a
            href={
              operation === undefined ? linkToTime(Math.max(0, atNs - aroundNs), atNs + aroundNs) : linkTo(operation)
            }
          >
            <span class="at">{seconds(atNs)}</span>{' '}
            <span>
              {operation !== undefined && names.has(operation) && `${names.get(operation)}: `}
              {text}
            </span>
          </a>
          {details.map((detail, at) => (
            <p key={at}>{detail}</p>
          ))}
        </li>
      ))}
    </ol>
  );
}
