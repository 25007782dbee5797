
def describe_script() -> str:
    """The script that the first argument names is a file of the package, so it's moved with the data."""
    entry = f"{ROOT}/{sys.argv.pop(1)}"
    search_path = [os.path.dirname(entry), SITE]
    return json.dumps({"entry": entry, "cwd": ROOT, "searchPath": search_path, "folders": [], "files": []})


launch(describe_script())
