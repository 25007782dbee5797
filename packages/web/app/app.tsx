import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ComponentType, lazy, type ReactNode, Suspense } from "react";
import { I18nProvider } from "react-aria-components";
import { Route, Router, Switch } from "wouter";
import { NamesProvider, SessionProvider, useNetworks } from "./connection/index.ts";
import { isOpeningSlowly } from "./data/db.ts";
import HomePage from "./features/market/home-page.tsx";
import { Drivers } from "./lib/drivers.tsx";
import { locale } from "./lib/locale.ts";
import { usePagePath } from "./lib/location.ts";
import { useStore } from "./lib/store.ts";
import { Activity, type ActivityItems } from "./shell/activity.tsx";
import { ErrorBoundary } from "./shell/error-boundary.tsx";
import { Shell } from "./shell/shell.tsx";
import { useTheme } from "./shell/theme.ts";
import { ErrorNote, Wait } from "./ui/index.ts";

/** Every page. All but the first are loaded when they are opened. */
const pages: readonly (readonly [path: string, page: ComponentType])[] = [
  ["/", HomePage],
  ["/request", lazy(() => import("./features/request/request-page.tsx"))],
  ["/tasks/:id", lazy(() => import("./features/request/tasks/tasks-page.tsx"))],
  ["/jobs/:id", lazy(() => import("./features/request/job/job-page.tsx"))],
  ["/jobs", lazy(() => import("./features/jobs/jobs-page.tsx"))],
  ["/orders/:id", lazy(() => import("./features/orders/order-page.tsx"))],
  ["/search", lazy(() => import("./features/search/search-page.tsx"))],
  ["/providers", lazy(() => import("./features/providers/providers-page.tsx"))],
  ["/providers/:address", lazy(() => import("./features/providers/provider-page.tsx"))],
  ["/account", lazy(() => import("./features/account/account-page.tsx"))],
  ["/trust", lazy(() => import("./features/trust/trust-page.tsx"))],
  ["/settings", lazy(() => import("./features/settings/settings-page.tsx"))],
  ["/questions", lazy(() => import("./features/questions/questions-page.tsx"))],
  ["/questions/:id", lazy(() => import("./features/questions/question-page.tsx"))],
  ["/ask/:card?", lazy(() => import("./features/questions/ask-page.tsx"))],
  ["/consent/:request?", lazy(() => import("./features/questions/consent-page.tsx"))],
  ["/answer/:secret", lazy(() => import("./features/questions/answer-page.tsx"))],
  ["/prove/:wish", lazy(() => import("./features/questions/prove-page.tsx"))],
  ["/records", lazy(() => import("./features/questions/records-page.tsx"))],
  ["/help/:page?/:heading?", lazy(() => import("./features/help/help-page.tsx"))],
  ["/certificate/:certificate", lazy(() => import("./features/certificate/certificate-page.tsx"))],
  ["/link/:part?", lazy(() => import("./features/link/link-page.tsx"))],
  ["/check/:receipt?", lazy(() => import("./features/check/check-page.tsx"))],
];

const activityItems: ActivityItems = {
  job: lazy(() => import("./features/request/job/job-activity.tsx")),
  batch: lazy(() => import("./features/request/tasks/batch-activity.tsx")),
};

const queries = new QueryClient({
  defaultOptions: { queries: { retry: 1, staleTime: 5_000, refetchOnWindowFocus: false } },
});

/** The root component. */
export function App(): ReactNode {
  return (
    <I18nProvider locale={locale}>
      <QueryClientProvider client={queries}>
        <ErrorBoundary>
          <Theme />
          <Start />
        </ErrorBoundary>
      </QueryClientProvider>
    </I18nProvider>
  );
}

/** Separate from `Start`, because each render of that creates a new session and restarts a running job's watcher. */
function Theme(): undefined {
  useTheme();
}

function Start(): ReactNode {
  const { networks, error } = useNetworks();
  if (networks === undefined) {
    return (
      <main style={{ padding: "2rem" }}>
        {error ? <ErrorNote error={error} onRetry={() => location.reload()} retryLabel="Load again" /> : <Opening />}
      </main>
    );
  }
  return (
    <SessionProvider networks={networks}>
      <NamesProvider>
        <Router hook={usePagePath}>
          <Drivers />
          <Shell activity={<Activity items={activityItems} />}>
            <Pages />
          </Shell>
        </Router>
      </NamesProvider>
    </SessionProvider>
  );
}

function Opening(): ReactNode {
  return (
    <Wait>
      {useStore(isOpeningSlowly)
        ? "Updating what this browser has stored. If this site is open in other tabs, close or reload them"
        : "Reading the configuration"}
    </Wait>
  );
}

function Pages(): ReactNode {
  const [location] = usePagePath();
  return (
    <ErrorBoundary key={location}>
      <Suspense fallback={<Wait isBrief>Loading the page</Wait>}>
        <Switch>
          {pages.map(([path, Page]) => (
            <Route key={path} path={path}>
              <Page />
            </Route>
          ))}
          <Route>
            <NotFound />
          </Route>
        </Switch>
      </Suspense>
    </ErrorBoundary>
  );
}

function NotFound(): ReactNode {
  return (
    <div className="stack">
      <h1>Page not found</h1>
      <p>
        There's nothing at this address. <a href="#/">Go to the home page</a>.
      </p>
    </div>
  );
}
