"""The engines of the drill. day.py finds each subclass of Engine in these files."""
