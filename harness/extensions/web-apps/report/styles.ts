/** On a narrow screen, the lanes overlap, and differ in their indentation and colour. */
export const styles = `
.banner h1 { font-size: clamp(18px, 2vw, 22px) }
.race { margin-top: 16px; padding: 14px 20px; background: var(--surface); border: 1px solid var(--line); border-radius: 8px; overflow-wrap: anywhere }
.race h2 { margin: 0 }
.race h3 { margin: 8px 0 0 }
.race p, .race ul { margin: 6px 0 }
.race table { width: 100%; margin: 10px 0 }
.race td { overflow-wrap: anywhere }
.race th[scope=row] { width: 1% }
.race summary { color: var(--link); font-size: 14px }
.race.folded > details > summary { color: var(--text); font-size: 15px; font-weight: 600 }
.race .race-subject { margin: 0 }
.verdict-word.warning { color: var(--doubt); font-weight: 600 }
.race-index { margin: 4px 0 8px; padding-left: 24px; overflow-wrap: anywhere }
.race-sentence { font-size: 16px }
.race-sentence code, .race-fix code { font-size: 0.9em; padding: 1px 3px; border-radius: 3px; background: var(--lane) }
.race-fix { padding: 4px 12px; border-left: 3px solid var(--good) }
.race-lanes { table-layout: fixed; line-height: 1.35 }
.race-lanes tr > * { --own: var(--ok); border-left: 1px solid var(--line); white-space: normal; padding: 3px 10px }
.race-lanes tr > :nth-child(3n + 2) { --own: var(--failed) }
.race-lanes tr > :nth-child(3n) { --own: var(--match) }
.race-lanes th code { display: block; color: var(--text) }
.race-lanes td { border-bottom: 0 }
.race-lanes tr > :not(:empty) { box-shadow: inset 3px 0 var(--own); border-bottom: 1px solid var(--line) }
.race-lanes .conflicting { background: color-mix(in srgb, var(--own) 13%, transparent) }
.line-request, .line-response, .line-fault, .conflicting .line-result { font-weight: 600 }
.line-result { display: inline-block }
.line-origin { color: var(--muted) }
.line-wait { color: var(--doubt) }
.line-fault, .race-differences td:nth-child(2) { color: var(--violation) }
.race-differences th { white-space: normal; overflow-wrap: normal }
@media (max-width: 700px) {
  main { padding: 12px 8px }
  .race, .banner { padding: 12px }
  .race td, .race th { padding-inline: 6px }
  .race-lanes, .race-lanes tbody, .race-lanes tr, .race-lanes tr > * { display: block; border: 0 }
  .race-lanes td:empty { display: none }
  .race-lanes tr:first-child { margin-bottom: 10px }
  .race-lanes tr > * { width: 84% }
  .race-lanes tr > :nth-child(2) { margin-left: 8% }
  .race-lanes tr > :nth-child(n + 3), .race-lanes tr > :nth-child(2):last-child { margin-left: 16% }
  .race-lanes tr > :only-child { width: 100% }
}`;
