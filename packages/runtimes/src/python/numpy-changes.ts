import { all, any, calls, type Test, uses } from "./search.ts";
import type { Change } from "./wording.ts";

/** How to find each change of numpy in a script. */
export const NUMPY: Readonly<Partial<Record<Change, Test>>> = {
  integers: any(
    calls(/(\b(np|numpy)\.|(?<![\w.]))(array|asarray|arange|full|cumsum|prod|cumprod|dot)/, {
      unless: /int64|float|\d\.\d|^[\s[]*["']/,
    }),
    calls(/\b(np|numpy)\.(where|select)/, { having: /,[\s[]*-?[\d_*]+[\s\]]*(,|$)/ }),
    calls(/\b(np|numpy)\.(sum|power|square)/, { having: /^\s*(\[|range|\d|\w+$)/, unless: /int64|float|\d\.\d/ }),
    calls(/\b(np|numpy)\.random\.(randint|poisson|binomial)/, { unless: /int64/ }),
    calls(/\b(np|numpy)\.\w+/, { having: /dtype\s*=\s*["']?int\b/ }),
    all(uses(/\bnumpy\b|\.values\b|\.to_numpy\b/), uses(/(?<!["']\])\.astype\(["']?int["']?\)/)),
    uses(/\bdtypes?\s*[=!]=\s*["']?int\b/),
  ),
  promotion: uses(/\b(u?int(8|16)|uint(32|64)|float(16|32))\b/),
  textTruth: uses(/\b(np|numpy)\.(as)?array\(\[["'].*(astype\(|dtype\s*=\s*)bool/),
  uniqueInverse: uses(/\breturn_inverse\s*=\s*True/),
  sortPositions: calls(/\b(np|numpy)\.(argsort|argpartition)/, { unless: /stable|mergesort/, before: /^\[(:|-\w+:)/ }),
  businessDays: uses(/\bbusday_count\(/),
  textBytes: calls(/\b(genfromtxt|loadtxt)/, { having: /dtype\s*=\s*None|converters/, unless: /encoding/ }),
  histogramBins: calls(/\bhistogram(_bin_edges)?/, { having: /["'](auto|fd|doane|scott|stone|rice|sturges|sqrt)["']/ }),
  closestQuantile: uses(/\bclosest_observation\b/),
  eigenvalues: calls(/\beig(vals)?/, { before: /^(?!\.real)/ }),
  leastSquares: calls(/\blstsq/, { unless: /rcond|None/ }),
  binomialSamples: all(
    uses(/\b(default_rng|Generator)\(/),
    calls(/(?<!random)\.(binomial|multinomial)/, { unless: /^\s*(n=)?[1-5]?\d,/ }),
  ),
  wrapPadding: calls(/\.pad/, { having: /["']wrap["']/, unless: /,\s*1,/ }),
  clipBounds: calls(/\b(np|numpy)\.clip/, { having: /,\s*(\w+\.)?nan\b/ }),
};
