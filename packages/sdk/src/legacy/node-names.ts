// Former names of `sdk/node`.

import { type DrawnSeed, getSeedSettings, withDrawnSeed } from "../draws/seed-placeholders.ts";
import { previewIsolated } from "../load/preview.ts";
import { type AmbiguityOptions, describeAmbiguity, resolveAmbiguities } from "../load/table-ambiguities.ts";

/** @deprecated Use {@link previewIsolated}. */
export const previewApart: typeof previewIsolated = previewIsolated;

/** @deprecated Use {@link getSeedSettings}. */
export const laterSettingsOf: typeof getSeedSettings = getSeedSettings;

/** @deprecated Use {@link withDrawnSeed}. */
export const withNumber: typeof withDrawnSeed = withDrawnSeed;

/** @deprecated Use {@link DrawnSeed}. */
export type LaterNumber = DrawnSeed;

/** @deprecated Use {@link resolveAmbiguities}. */
export const settleDoubts: typeof resolveAmbiguities = resolveAmbiguities;

/** @deprecated Use {@link describeAmbiguity}. */
export const describeDoubt: typeof describeAmbiguity = describeAmbiguity;

/** @deprecated Use {@link AmbiguityOptions}. */
export type Settling = AmbiguityOptions;
