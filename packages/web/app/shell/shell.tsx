import { Menu } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { zeroAddress } from "viem";
import { Amount, useSession, useSpendable } from "../connection/index.ts";
import { type HistoryOrigin, historySetting } from "../data/follower-store.ts";
import { useSetting } from "../data/settings.ts";
import { count } from "../lib/format.ts";
import { usePagePath } from "../lib/location.ts";
import { useHub, useMarket } from "../market/index.ts";
import { routes } from "../routes.ts";
import { Button, Moment } from "../ui/index.ts";
import { Connect } from "./connect.tsx";
import { ErrorBoundary } from "./error-boundary.tsx";
import { keepFocus } from "./keep-focus.ts";
import { chooseLanguage, languages } from "./language.ts";
import { Notices } from "./notices.tsx";
import { SearchBox } from "./search-box.tsx";
import styles from "./shell.module.css";
import { useTheme } from "./theme.ts";

const links: readonly { readonly href: string; readonly title: string; readonly under: readonly string[] }[] = [
  { href: routes.request, title: "New job", under: ["/request"] },
  { href: routes.jobs, title: "Jobs", under: ["/jobs", "/tasks", "/orders"] },
  { href: routes.questions, title: "Questions", under: ["/ask", "/questions", "/consent", "/records"] },
  { href: routes.check, title: "Check", under: ["/check", "/certificate"] },
  { href: routes.providers, title: "Providers", under: ["/providers", "/trust"] },
  { href: routes.account, title: "Account", under: ["/account", "/settings"] },
  { href: routes.help(), title: "Help", under: ["/help"] },
];

/** The header, notices and footer around every page. */
export function Shell({
  activity,
  children,
}: {
  readonly activity: ReactNode;
  readonly children: ReactNode;
}): ReactNode {
  const [location] = usePagePath();
  const [isMenuOpen, setMenuOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const isFirst = useRef(true);
  useEffect(keepFocus, []);
  useEffect(() => {
    setMenuOpen(false);
    if (isFirst.current) {
      isFirst.current = false;
      return;
    }
    // A new page starts at the top, for screen readers too.
    main.current?.focus({ preventScroll: true });
    scrollTo({ top: 0 });
    void location;
  }, [location]);
  return (
    <>
      <a
        className={styles.skip}
        href={`#${location}`}
        onClick={(event) => {
          event.preventDefault();
          main.current?.focus();
        }}
      >
        Skip to the page
      </a>
      <header className={styles.header}>
        <div className={styles.bar}>
          <a className={styles.brand} href={routes.market}>
            <img src="./favicon.svg" width={28} height={28} alt="" />
            <span className={styles.brandName}>Quorate</span>
          </a>
          <nav className={styles.nav} data-open={isMenuOpen} aria-label="Main" id="main-navigation">
            {links.map(({ href, title, under }) => (
              <a key={href} href={href} aria-current={isAt(location, href, under) ? "page" : undefined}>
                {title}
              </a>
            ))}
            <SearchBox />
          </nav>
          <div className={styles.tools}>
            <Funds />
            <Connect />
            <span className={styles.menuButton}>
              <Button
                isSmall
                aria-label="Menu"
                aria-expanded={isMenuOpen}
                aria-controls="main-navigation"
                onPress={() => setMenuOpen(!isMenuOpen)}
              >
                <Menu size={16} aria-hidden />
              </Button>
            </span>
          </div>
        </div>
        <ErrorBoundary>{activity}</ErrorBoundary>
      </header>
      <main className={styles.main} ref={main} tabIndex={-1}>
        <div className={styles.notices}>
          <Notices />
        </div>
        {children}
      </main>
      <Footer />
    </>
  );
}

/** The network, and what the connected account can spend in its first token. */
function Funds(): ReactNode {
  const { network } = useSession();
  const token = network.tokens[0]?.address ?? zeroAddress;
  const spendable = useSpendable(token);
  return (
    <div className={styles.funds}>
      {spendable === undefined ? undefined : (
        <a href={routes.account} title="What you can spend">
          <Amount value={spendable} token={token} />
        </a>
      )}
      <span title="Network">{network.name}</span>
    </div>
  );
}

function isAt(location: string, href: string, under: readonly string[]): boolean {
  return `#${location}` === href || under.some((path) => location === path || location.startsWith(`${path}/`));
}

function Footer(): ReactNode {
  const { network, networkKey } = useSession();
  const { head, since, missing } = useMarket("head", "since", "missing");
  const { readAll } = useHub();
  const { isDark, choose } = useTheme();
  const { value: origin } = useSetting<HistoryOrigin>(historySetting(networkKey));
  return (
    <footer className={styles.footer}>
      <div className={styles.footerBar}>
        <span>
          {network.name}, chain ID {network.chainId}.{" "}
          {head === undefined ? (
            "No block has been read yet."
          ) : (
            <>
              Block {head.number}, <Moment at={head.timestamp} />.
            </>
          )}
        </span>
        {origin === undefined ? undefined : (
          <span>
            Up to block {origin.through}: from the index at {origin.host}, compared with the chain in{" "}
            {count(origin.places, "place")}.{" "}
            <Button kind="quiet" isSmall onPress={() => void readAll()}>
              Read it from the chain
            </Button>
          </span>
        )}
        {since === undefined || since <= network.fromBlock ? undefined : (
          <span>
            Read since block {since}; the market began at block {network.fromBlock}.{" "}
            <Button kind="quiet" isSmall onPress={() => void readAll()}>
              Read all of it
            </Button>
          </span>
        )}
        {missing === undefined ? undefined : (
          <span>
            What happened between blocks {missing.from} and {missing.to} may be missing. With an endpoint that keeps all
            history:{" "}
            <Button kind="quiet" isSmall onPress={() => void readAll()}>
              Read all of it
            </Button>
          </span>
        )}
        <span className="row">
          <a href={routes.settings}>Networks and settings</a>
          <a href="./licences.md">Licenses</a>
          <a href="./source.zip">Source code (GPL)</a>
          <Button kind="quiet" isSmall onPress={() => choose(isDark ? "light" : "dark")}>
            {isDark ? "Use the light theme" : "Use the dark theme"}
          </Button>
          {languages.map((code) =>
            document.documentElement.lang === code ? undefined : (
              <Button key={code} kind="quiet" isSmall onPress={() => chooseLanguage(code)}>
                <span lang={code}>{new Intl.DisplayNames(code, { type: "language" }).of(code)}</span>
              </Button>
            ),
          )}
        </span>
      </div>
    </footer>
  );
}
