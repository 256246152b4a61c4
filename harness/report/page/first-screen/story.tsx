import type { StoryLine } from '../../../store/diagnosis.ts';
import { seconds } from '../../../support/format.ts';
import { describeProgressTest } from '../../data/faults.ts';
import { linkTo, linkToTime } from '../timeline/link.ts';

/** The time shown on each side of a fault event. */
const aroundNs = 250e6;

interface StoryProps {
  readonly lines: readonly StoryLine[];
  /** Names such as `T1` that operations have elsewhere on the page. */
  readonly names?: ReadonlyMap<number, string>;
  readonly progressTestNs: number | undefined;
}

/** The story in time order. Each line links to its position on the timeline. */
export function Story({ lines, names, progressTestNs = Infinity }: StoryProps) {
  const reachesTest = lines.some(({ atNs, operation }) => operation === undefined && atNs >= progressTestNs);
  return (
    <>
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
                {operation !== undefined && names?.has(operation) && `${names.get(operation)}: `}
                {text}
              </span>
            </a>
            {details.map((detail, at) => (
              <p key={at}>{detail}</p>
            ))}
          </li>
        ))}
      </ol>
      {reachesTest && <p class="muted">{describeProgressTest(progressTestNs)}</p>}
    </>
  );
}
