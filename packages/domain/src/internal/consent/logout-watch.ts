import { type Logger, pauseUnlessAborted } from "@quorate/core/internal";
import type { LoginConfig } from "../config.ts";
import { probeLogout } from "./check-logout.ts";

const INTERVAL_MS = 300_000;

/** Keeps track of whether the issuer's logout leads back to the consent page. One that doesn't would strand people. */
export class LogoutWatch {
  readonly #config: LoginConfig;
  readonly #logger: Logger;
  #leadsBack: boolean;

  constructor(config: LoginConfig, logger: Logger) {
    this.#config = config;
    this.#logger = logger;
    this.#leadsBack = config.logoutRedirect === true;
  }

  /** The issuer's latest answer. The settings stand in until it gives one. */
  get leadsBack(): boolean {
    return this.#leadsBack;
  }

  /** Asks the issuer. If it can't be asked, its last answer stays. */
  async refresh(signal?: AbortSignal): Promise<void> {
    const { redirectUri, logoutRedirect = false } = this.#config;
    try {
      const support = await probeLogout(this.#config, signal);
      this.#leadsBack = support === "allowed" || (support === "unknown" && logoutRedirect);
      if (this.#leadsBack || support === "none") return;

      const next = support === "unknown" ? ", and run quorate data-provider login again" : "";
      const advice = `People have to sign out by hand. Allow ${redirectUri} at the issuer as a post-logout redirect URI${next}.`;
      this.#logger.warn("logout_not_automatic", { support, advice });
    } catch (error) {
      if (!signal?.aborted) this.#logger.info("logout_check_failed", { error });
    }
  }

  /** Keeps asking until aborted, so that a change at the issuer needs no restart. */
  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.refresh(signal);
      await pauseUnlessAborted(INTERVAL_MS, signal);
    }
  }
}
