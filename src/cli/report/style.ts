/** The colours of the steps come from the palette of Okabe and Ito, which people with colour blindness can tell apart. */
export const STYLE = `
:root { color-scheme: light dark; --page: #fff; --text: #1c2330; --faint: #5c6678; --line: #dde1e8; --tint: #f4f6f9;
  --good: #0a7350; --bad: #c0182b; --other: #8a5a00; print-color-adjust: exact }
@media (prefers-color-scheme: dark) {
  :root { --page: #14181f; --text: #e4e8ef; --faint: #9aa4b5; --line: #323a48; --tint: #1d232d;
    --good: #4fd1a1; --bad: #ff7b87; --other: #f0bb55 }
}
body { max-width: 1400px; min-width: 900px; margin: 0 auto; padding: 24px 32px; background: var(--page);
  color: var(--text); font: 14px/1.45 system-ui, sans-serif; font-variant-numeric: tabular-nums; overflow-wrap: anywhere }
h1 { margin: 0 0 16px; font-size: 24px }
h1 span { margin-left: 8px; padding: 2px 12px; border: 1.5px solid; border-radius: 16px; font-size: 14px; vertical-align: 3px }
h2 { margin: 20px 0 4px; font-size: 16px }
h3 { margin: 8px 0 2px; font-size: 12px }
dl { display: flex; flex-wrap: wrap; gap: 8px 48px; margin: 0 }
dt, th, small, footer, .legend, .head, .ticks { color: var(--faint); font-size: 12px; font-weight: normal }
dd { margin: 0; font-size: 16px; font-weight: 600 }
pre { margin: 0; white-space: pre-wrap }
footer { margin-top: 24px }
summary { cursor: pointer }
table { margin: 4px 0; border-collapse: collapse; font-size: 13px }
th, td { padding: 2px 24px 2px 0; text-align: left; vertical-align: top }
td:not(:last-child) { overflow-wrap: normal }
td:first-child:not(:last-child), th { white-space: nowrap }
.table { padding: 6px 0; border-bottom: 1px solid var(--line) }
.table summary { font-weight: 600 }
.table table, .table p { margin-left: 16px }
.alert, .stop-account { margin: 14px 0; padding: 8px 12px; border-left: 4px solid var(--bad); background: var(--tint) }
.stop-account[data-outcome=cancelled] { border-color: var(--other) }
.stop-account table { margin-bottom: 10px; font-size: inherit }
.stop-account th { font-size: inherit }
.stop-account details { margin-top: 6px }
.good { color: var(--good) }
.bad { color: var(--bad); font-weight: 700 }
.other { color: var(--other); font-weight: 700 }
.legend { display: flex; flex-wrap: wrap; gap: 0 16px; margin: 0 0 8px }
.legend i { display: inline-block; width: 11px; height: 11px; margin-right: 5px; vertical-align: -1px }
.lane, .ticks, .rows, .rows details { position: relative }
.lane i { position: absolute; top: 2px; bottom: 2px; min-width: 1px }
.lane .check { min-width: 0 }
.lane .failed, .stack .failed { z-index: 1; min-width: 3px }
.stack { display: flex; padding: 2px 0 }
.overview { height: 110px; border-bottom: 1px solid var(--line) }
.overview i, .behind .lane i { top: 0; bottom: 0 }
svg { position: absolute; width: 100%; height: 100%; pointer-events: none }
path { fill: none; stroke: var(--good); stroke-width: 2; vector-effect: non-scaling-stroke }
.ticks { height: 32px }
time { position: absolute; padding: 2px 0 2px 4px; border-left: 1px solid var(--faint); font-size: 11px;
  line-height: 14px; white-space: nowrap }
.row { display: grid; grid-template-columns: min(var(--name), 26%) 1fr 22% 56px 84px; gap: 12px; font-size: 12px; line-height: 16px }
.row > span { overflow: hidden; text-overflow: ellipsis; white-space: nowrap }
summary.row:hover { background: #8882 }
summary.row::-webkit-details-marker { display: none }
.head { position: sticky; top: 0; z-index: 2; align-items: end; border-bottom: 1px solid var(--line); background: var(--page) }
.behind { position: absolute; inset: 0 }
.rows details > div { margin: 4px 0; padding: 8px 16px; background: var(--tint) }
.rows p { margin: 0 }
.check { background: #9aa4b5 }
.drain { background: #e69f00 }
.stop { background: #cc79a7 }
.change { background: #0072b2 }
.start { background: #56b4e9 }
.verify { background: #009e73 }
.restore { background: #f0e442 }
.failed { background: var(--bad) }
.window { background: #8793a838 }
.soak { background: #56b4e966 }
.approval { background: #e69f0055 }
.pause { background: #9467bd55 }
.gate { background: #d5301066 }
.fold { background: repeating-linear-gradient(135deg, var(--line) 0 1px, var(--tint) 1px 5px) }
`
