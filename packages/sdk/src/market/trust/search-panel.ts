import {
  type Address,
  findPanelObjections,
  type PanelObjection,
  type PanelRule,
  type Request,
  Role,
} from "@quorate/core/internal";

/** A provider that could take a place. */
export type Candidate = {
  /** Lowercase. */
  readonly provider: Address;
  /** The `Role` bits that it may have. */
  readonly roles: number;
  /** Candidates of one group get one place between them. */
  readonly group: string;
  readonly panelRule?: PanelRule | undefined;
  /** It isn't trusted, so it mustn't be able to decide or block the result. */
  readonly isWelcomed?: boolean | undefined;
  /** Together with the welcomed, these stay short of a quorum. */
  readonly isTrustedByHistory?: boolean | undefined;
};

export type PanelShape = Pick<Request, "seats" | "quorum" | "spares">;

/** Rules come from strangers, and satisfying them all is NP-hard. */
const MAX_STEPS = 2_000;

/**
 * Lists what a panel's members have against it.
 *
 * @param places In place order.
 */
export function listObjections(
  places: readonly Pick<Candidate, "provider" | "panelRule">[],
  { seats, quorum, spares }: PanelShape,
): readonly PanelObjection[] {
  return places.flatMap(({ provider, panelRule }, own) => {
    const objections = panelRule ? findPanelObjections(panelRule, { seats, quorum, spares, places }, own) : [];
    return objections.map(({ code, message }) => ({ code, message: `${provider} would decline, because ${message}` }));
  });
}

/** Whether a panel breaks no rule so far. A required provider may still join it. */
export function isViable(places: readonly Candidate[], shape: PanelShape): boolean {
  if (new Set(places.map(({ group }) => group)).size < places.length) return false;

  const welcomedVoters = places.slice(0, shape.seats + shape.spares).filter(({ isWelcomed }) => isWelcomed);
  if (welcomedVoters.length > Math.min(1, shape.seats - shape.quorum)) return false;
  if (hasUnlistedQuorum(places, shape)) return false;

  return listObjections(places, shape).every(({ code }) => code === "PANEL_MISSES");
}

/** Whether newcomers could decide the result by themselves, also after spares have been promoted. */
export function hasUnlistedQuorum(places: readonly Candidate[], { seats, spares, quorum }: PanelShape): boolean {
  return places.slice(0, seats + spares).filter(isNewcomer).length >= quorum;
}

function isNewcomer({ isWelcomed, isTrustedByHistory }: Candidate): boolean {
  return isWelcomed === true || isTrustedByHistory === true;
}

/**
 * Finds the best seats and spares that all of them accept. It gives up spares before it gives up.
 *
 * @param ranked Best first.
 * @returns Seats, then spares. If there's no such panel, the most seats that go together, short of all.
 */
export function searchPanel<C extends Candidate>(ranked: readonly C[], shape: PanelShape): readonly C[] {
  const voters = ranked.filter(({ roles }) => (roles & (Role.Seat | Role.Spare)) !== 0);
  const maxSpares = Math.min(shape.spares, Math.max(0, voters.length - shape.seats));

  let partial: readonly C[] = [];
  for (let spares = maxSpares; spares >= 0; spares--) {
    // A crowd of cheap strangers can use up the steps, so the second try starts with those that others know.
    for (const getOrder of [() => voters, () => sortByRenown(voters)]) {
      const places = fillPlaces(getOrder(), { ...shape, spares });
      if (places.length >= shape.seats) return places;
      if (places.length > partial.length) partial = places;
    }
  }
  return partial;
}

/** A depth-first search. It returns all places, or else fewer than the seats. */
function fillPlaces<C extends Candidate>(order: readonly C[], shape: PanelShape): readonly C[] {
  let partial: readonly C[] = [];
  let steps = 0;

  const extend = (places: readonly C[], from: number): readonly C[] | undefined => {
    if (places.length === shape.seats + shape.spares)
      return listObjections(places, shape).length === 0 ? places : undefined;
    if (places.length < shape.seats && places.length > partial.length) partial = places;

    const role = places.length < shape.seats ? Role.Seat : Role.Spare;
    const isLastSeat = places.length === shape.seats - 1;
    for (let index = from; index < order.length && steps < MAX_STEPS; index++) {
      const candidate = order[index] as C;
      if ((candidate.roles & role) === 0 || places.includes(candidate)) continue;

      steps += 1;
      const next = [...places, candidate];
      const found = isViable(next, shape) ? extend(next, isLastSeat ? 0 : index + 1) : undefined;
      if (found !== undefined) return found;
    }
    return undefined;
  };

  return extend([], 0) ?? partial;
}

/** Puts first those that the most trusted candidates know. */
function sortByRenown<C extends Candidate>(candidates: readonly C[]): readonly C[] {
  const mentions = new Map<Address, number>();
  for (const { panelRule } of candidates.filter((candidate) => !isNewcomer(candidate))) {
    for (const provider of new Set(panelRule?.known)) mentions.set(provider, (mentions.get(provider) ?? 0) + 1);
  }
  return candidates.toSorted((a, b) => (mentions.get(b.provider) ?? 0) - (mentions.get(a.provider) ?? 0));
}
