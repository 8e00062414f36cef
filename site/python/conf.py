"""Sphinx settings for the API reference of the Python client."""

project = "Holdfast for Python"
extensions = ["sphinx.ext.autodoc"]
default_role = "code"
add_module_names = False
maximum_signature_line_length = 80
toc_object_entries_show_parents = "hide"
autodoc_default_options = {
    "members": True,
    "undoc-members": True,
    "inherited-members": "BaseException, dict, object, tuple",
}
html_title = project
html_copy_source = False
html_show_copyright = False
html_sidebars = {"**": ["searchfield.html", "localtoc.html"]}
html_theme_options = {"font_family": "sans-serif", "page_width": "1200px", "sidebar_width": "300px"}
