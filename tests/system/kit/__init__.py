"""What the system tests share. No file imports from a test_*.py."""
