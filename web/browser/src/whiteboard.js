// Types 100 drawings of every size into the whiteboard, and times their verdicts.

let seed = 1;
const below = (limit) => {
  seed = (seed * 48271) % 2147483647;
  return seed % limit;
};

const rank = (log) => (log.at(-1) ?? 0) * 100 + log.length;

/** Each epoch's leader writes a few records, and some followers copy a part of its log. */
function drawing(kind) {
  const isRaft = kind === 'raft';
  const logs = Array.from({ length: isRaft ? 3 + below(5) : 2 + below(4) }, () => []);
  const canLead = (log) => !isRaft || 2 * logs.filter((voter) => rank(voter) <= rank(log)).length > logs.length;
  const epochs = 1 + below(8);
  let leader = [];
  for (let epoch = 1; epoch <= epochs && leader.length < 16; epoch++) {
    const candidates = logs.filter(canLead);
    leader = candidates[below(candidates.length)];
    const start = leader.length;
    leader.push(...Array(Math.min(1 + below(4), 16 - start)).fill(epoch));
    for (const log of logs.filter((log) => log !== leader && below(2))) {
      log.splice(0, log.length, ...leader.slice(0, start + 1 + below(leader.length - start)));
    }
  }
  const role = (log) => (log === leader ? 'leader' : ['', '', '', 'down', isRaft ? '' : 'out'][below(5)]);
  return [kind, ...logs.map((log) => `${log.join(' ') || '-'} ${role(log)}`)].join('\n');
}

async function paintedVerdict() {
  for (;;) {
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    const verdict = document.querySelector('.board')?.dataset.verdict ?? 'pending';
    if (verdict !== 'pending') return verdict;
  }
}

async function measure() {
  await paintedVerdict();
  const firstVerdict = Math.round(performance.now());
  let last = performance.now();
  let longest = 0;
  let frame;
  const watch = () => {
    longest = Math.max(longest, performance.now() - last);
    last = performance.now();
    frame = requestAnimationFrame(watch);
  };
  watch();
  const field = document.querySelector('#board-text');
  const times = [];
  const verdicts = {};
  while (times.length < 100) {
    field.value = drawing(times.length % 2 ? 'raft' : 'partition');
    const began = performance.now();
    field.dispatchEvent(new InputEvent('input', { bubbles: true }));
    // A key event flushes Yew's pending render, which could otherwise leave the previous verdict on the screen.
    field.dispatchEvent(new KeyboardEvent('keyup', { bubbles: true }));
    const verdict = await paintedVerdict();
    times.push(Math.round(performance.now() - began));
    verdicts[verdict] = (verdicts[verdict] ?? 0) + 1;
  }
  cancelAnimationFrame(frame);
  times.sort((a, b) => a - b);
  return {
    navigation_to_first_verdict: firstVerdict,
    verdicts,
    median: times[49],
    p95: times[94],
    max: times[99],
    longest_frame: Math.round(longest),
  };
}
