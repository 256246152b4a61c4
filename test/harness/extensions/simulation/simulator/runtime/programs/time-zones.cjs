const fields = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'TimezoneOffset'];
const texts = [
  ...[
    '2026-03-08',
    '2026-03',
    '2026-03-08T02:30',
    '2026-11-01T01:30:00.250',
    '2026-07-01 12:00',
    '2026-7-1',
    '7/1/2026',
  ],
  ...['2026-07-01T12:00Z', '2026-07-01T12:00:00+02:00', '2026-07-01 12:00:00-05', 'July 1, 2026 3:04 PM', 'nonsense'],
  ...['Wed, 01 Jul 2026 12:00:00 GMT', '1 Jul 2026 12:00 EST', 'Wed Jul 1 12:00:00 2026 +0200', 'Jul 1 2026 (UTC)'],
];
let state = 1;
const below = (limit) => {
  state = (state * 48271) % 2147483647;
  return state % limit;
};

for (const zone of ['America/New_York', 'Australia/Lord_Howe', 'Asia/Kolkata', 'UTC']) {
  process.env.TZ = zone;
  console.log(Intl.DateTimeFormat().resolvedOptions().timeZone, texts.map(Date.parse).join());
  console.log(texts.map((text) => new Date(text).getHours()).join(), String(new Date(Number.NaN)));
  // The hours that daylight saving time skips and repeats.
  for (const [month, day] of Object.entries({ 2: 8, 3: 5, 9: 4, 10: 1 }))
    console.log([60, 100, 120, 140, 180].map((minutes) => +new Date(2026, month, day, 0, minutes)).join());
  for (let round = 0; round < 20; round++) {
    const date = new Date(1_200_000_000_000 + below(800_000_000) * 1000);
    console.log(String(date), fields.map((field) => date[`get${field}`]()).join());
    console.log(date.setHours(below(48), 0), date.setMonth(below(24)), date.setDate(0), date.toDateString());
  }
  const epoch = new Date(0);
  console.log(epoch.toLocaleString('sv'), epoch.toLocaleTimeString('sv', { timeZone: 'Asia/Tokyo' }));
  console.log(new Date(Number.NaN).setFullYear(2026), globalThis.Temporal?.Now.timeZoneId());
}
