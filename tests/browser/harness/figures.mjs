// Times and sizes that depend on the machine. Tests print them and do not judge them;
// evaluation/response_times.py collects them.

export const MEASURE = process.env.GAVEL_MEASURE === '1'; // also what only a benchmark needs

// goal: the highest value that an idle machine should show.
export function noteFigure(name, value, unit, goal) {
  console.log(`figure: ${name} | ${value.toFixed(1)} | ${goal} | ${unit}`);
}
