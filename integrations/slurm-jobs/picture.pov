#version 3.7;
global_settings { assumed_gamma 1.0 }
camera { location <0, 2, -6> look_at <0, 1, 0> }
light_source { <4, 8, -6> color rgb 1.5 }
plane { y, 0 pigment { checker color rgb 1, color rgb 0.2 } }
sphere { <0, 1, 0>, 1 pigment { color rgb <0.1, 0.4, 0.9> } finish { reflection 0.3 phong 1 } }
