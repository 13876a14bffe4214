// Writes CSV. A guest needs its library only if she downloads the history.

import '../app.js'; // see guests.js

export { CSV_BEGIN, csvLine } from '../format/csv.js';
