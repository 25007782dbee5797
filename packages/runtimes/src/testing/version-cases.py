"""Runs calls that Python, pandas or numpy have changed, and prints what each one prints, as JSON.

To record current versions: python version-cases.py > version-cases.json
"""

import contextlib, datetime, io, json, platform, sys, warnings

import numpy as np
import pandas as pd

PACKAGES = ("numpy", "pandas", "python-dateutil", "pytz", "six")

# The warning that a case needs, and its code. "same" needs none.
CASES = r"""
same: print(pd.to_datetime(["25/01/2026", "3 Feb 2026", "04/02/2026", "x"], format="mixed", dayfirst=True, errors="coerce").month.tolist())
same: print(pd.to_datetime(pd.Series(["2026-01-02", "2026-02-03T04:05", "03/02/2026", "20260401", "2026-13-01", None] * 20), format="ISO8601", errors="coerce").dt.month.tolist()[:6])
same: print(pd.to_datetime("2026-01-02T03:04+02:00", format="ISO8601", utc=True))
same: print(pd.to_datetime("03/02/2026", format="ISO8601"))
same: print(df.resample("ME", on="day").n.sum().tolist(), df.groupby(pd.Grouper(key="day", freq="QE")).n.sum().tolist())
same: print(*pd.date_range("2026", periods=2, freq="2YE"), *pd.date_range("2026", periods=1, freq="QE-JAN"), *pd.date_range("2026", periods=1, freq="BME"))
same: print(df.groupby("key")["n"].sum().to_dict(), df.n.mean(), sum(range(9)))
same: print(df.merge(df, on="key", how="left").n_x.tolist())
same: print(df.key.str.replace("$", "").str.replace("[a]", "", regex=True).tolist())
same: print(pd.to_datetime(["2026-01-02", "2026-01-13"]).month.tolist())
same: print(np.array([2**30], dtype="int64") * 4 > 0, np.mean(np.array([1.5, 2])))
same: print(df.sort_values("key", kind="stable").n.tolist())  # Not value_counts().reset_index()
same: print(pd.get_dummies(df.key, dtype="int64").values.tolist())
countNames: print(df.key.value_counts().reset_index()["key"][0])
countNames: print(df.key.value_counts())
countNames: counts = df.key.value_counts(); print(counts.to_csv())
ties: print(pd.Series([*range(40), 7]).value_counts().index[:5].tolist())
ties: print(df.value_counts(["key"], sort=False).tolist())
dateFormat: print(pd.to_datetime(["25/01/2026", "03/02/2026"]).month.tolist())
dateFormat: print(pd.to_datetime(["2026-01-02", "2026-01-03 04:05"], errors="coerce").isna().sum())
dateFormat: print(pd.to_datetime(["2026-01-02", "Jan 3, 2026"], errors="coerce").isna().sum())
dateFormat: print(pd.to_datetime(["2026-01-02", "2026/01/03"], format="%Y-%m-%d", errors="coerce").isna().sum())
dateFormat: print(pd.to_datetime(["2026-01-02"], dayfirst=True).month.tolist())
dateFormat: print(pd.to_datetime(["2026-01-02"], format="mixed", dayfirst=True).month.tolist())
dateRange: print(pd.to_datetime(["9999-12-31"], errors="coerce").isna().sum())
dateUnit: print(pd.to_datetime(["2026-01-02"]).astype("int64")[0])
dateUnit: print(df.day.diff().astype("timedelta64[s]")[1])
dateComparison: print(df.day.isin(["2026-01-01"]).sum())
dateComparison: print(pd.Timestamp("2026-01-01") == datetime.date(2026, 1, 1))
dayOffset: print(pd.Timestamp("2026-03-28 12:00", tz="Europe/Berlin") + pd.offsets.Day(1))
noneText: print(pd.read_csv(io.StringIO("a,b,c\n1,None,2")).b.count())
missingText: print(df.x.astype(str).count())
textType: print(df.key.dtype == "object")
replaceRegex: print(df.key.str.replace("[ab]", "").tolist())
replaceRegex: print(df.key.str.replace(".", "", regex=True).tolist())
dummies: print(pd.get_dummies(df.key).values.tolist())
textColumns: print(df[["n", "key", "x"]].groupby("n").sum().shape)
describeDates: print(df.assign(day=pd.to_datetime(df.day)).describe().shape)
groupApply: print(df.groupby("key").apply(lambda rows: rows.size).tolist())
groupApply: print(df.groupby("key").n.apply(lambda n: n * 2).tolist())
groupKeys: print(df.groupby("key").n.nth(0).to_dict())
groupKeys: print([key for key, rows in df.groupby(["key"])])
groupKeys: print(df.groupby(df.day.dt.month, as_index=False)[["n"]].sum().shape)
emptyGroups: print(df.groupby(pd.cut(df.n, [0, 5, 10])).size().tolist())
numpyFunctions: print(df.groupby("key").n.agg(np.std).round(3).tolist())
bothAxes: print(np.ndim(np.mean(df[["n", "x"]])))
bothAxes: print(df[["n", "x"]].max(axis=None).ndim)
mergeOrder: print(df.merge(df, on="key").n_x.tolist())
mergeOrder: print(df.merge(df, on="key", how="outer").n_x.tolist())
percentChange: print(df.x.pct_change().tolist())
stack: print(len(df[["n", "x"]].stack()))
rollingCount: print(df.n.rolling(2).count().tolist())
chainedAssignment: df["x"].fillna(0, inplace=True); print(df.x.count())
chainedAssignment: df["n"][0] = 9; print(df.n.sum())
chainedAssignment: column = df["n"]; column.iloc[0] = 9; print(df.n.sum())
downcasting: print(df.replace({"a": 1, "b": 2}).select_dtypes("number").shape)
downcasting: df.loc[:, "n"] = df.n.astype(float); print(df.n.tolist())
downcasting: print(pd.pivot_table(df, index="key", values="n").n.tolist())
normalizeIndex: print(pd.json_normalize(pd.Series([{"a": 1}], index=[5])).index.tolist())
integers: print(np.arange(100_000).sum())
integers: print(np.array([2**30]) * 4)
integers: print((np.where(df.n > 0, 2**30, 0) * 4).tolist())
promotion: print(np.uint8(200) + 100)
promotion: print(np.float32(3) / 7.0)
textTruth: print(np.array(["0"]).astype(bool))
uniqueInverse: print(np.unique([[1.5], [2.5]], return_inverse=True)[1].shape)
labels: print(df.dtypes)
labels: print(df.key.unique())
labels: print(df.resample("ME", on="day").n.sum())
labels: print({"total": df.n.sum()})
floatSum: print(sum([0.1] * 10))
floatSum: print(sum([0.1] * 10) == 1)
"""


def run(code: str) -> str:
    days = pd.to_datetime(["2026-01-01", "2026-01-20", "2026-02-01"])
    df = pd.DataFrame({"key": ["b", "a", "b"], "n": [1, 2, 3], "x": [1, None, 4], "day": days})
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        try:
            exec(code, {"datetime": datetime, "df": df, "io": io, "np": np, "pd": pd})
        except ValueError:
            print("ValueError")
    return printed.getvalue()


warnings.simplefilter("ignore")
modules = {name: sys.modules.get(name.removeprefix("python-")) for name in PACKAGES}
versions = {"python": platform.python_version()} | {name: each.__version__ for name, each in modules.items() if each}
outputs = {case: run(case.partition(": ")[2]) for case in CASES.strip().splitlines()}
print(json.dumps({"versions": versions, "outputs": outputs}, indent=2))
